using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Reading;

public sealed class ReadBarrierTests : IAsyncLifetime
{
    private readonly ScratchFolder _folder = new();
    private readonly CancellationTokenSource _over = new();
    private HeldRoute _route = new();
    private ReplicatedStore _store = null!;
    private ReadBarrier _barrier = null!;
    private Task _running = null!;
    private bool _isNear;

    public Task InitializeAsync()
    {
        var submissions = new SubmissionQueue(TimeProvider.System, TimeSpan.FromSeconds(5));
        _store = new(submissions, new(_folder.Path, new(long.MaxValue), Quiet.Logger), new(TimeProvider.System), Quiet.Logger);
        _barrier = new(_store, () => _route, () => _isNear, TimeProvider.System, TimeSpan.FromSeconds(30), Quiet.Logger);
        _running = _barrier.RunAsync(_over.Token);
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        await _over.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _running);
        _folder.Dispose();
    }

    /// <summary>One that has begun may have been answered before the change that the read is to see.</summary>
    [Fact]
    public async Task Nearby_reads_that_come_during_a_confirmation_share_the_next()
    {
        _isNear = true;
        var first = await ReadAsync(confirmations: 1);
        Task<bool>[] later = [_barrier.PassAsync().AsTask(), _barrier.PassAsync().AsTask()];
        _route.Confirm(0);
        Assert.True(await first);
        await Eventually.Until("the next has begun", () => _route.Asked == 2);
        Assert.DoesNotContain(later, static read => read.IsCompleted);
        _route.Confirm(1);
        Assert.All(await Task.WhenAll(later), Assert.True);
        Assert.Equal(2, _route.Asked);
    }

    /// <summary>A read that waited for the confirmation under way would take two round trips.</summary>
    [Fact]
    public async Task On_a_long_way_a_read_does_not_wait_for_the_one_before()
    {
        var first = await ReadAsync(confirmations: 1);
        var second = await ReadAsync(confirmations: 2);
        _route.Confirm(1);
        Assert.True(await second);
        Assert.False(first.IsCompleted);
        _route.Confirm(0);
        Assert.True(await first);
    }

    [Fact]
    public async Task When_it_is_closed_all_reads_fail_at_once()
    {
        Task<bool>[] reads = [await ReadAsync(confirmations: 1), await ReadAsync(confirmations: 2), await ReadAsync(confirmations: 3)];
        _barrier.Close();
        Assert.All(await Task.WhenAll(reads), Assert.False);
        Assert.False(await _barrier.PassAsync());
    }

    [Fact]
    public async Task A_read_passes_when_the_entry_that_it_has_to_see_is_applied()
    {
        var (first, second) = (await ReadAsync(confirmations: 1), await ReadAsync(confirmations: 2));
        _route.Confirm(0, entry: 1);
        _route.Confirm(1);
        Assert.True(await second);
        Assert.False(first.IsCompleted);
        Assert.True(_store.TryApply(index: 1, term: 1, payload: default, here: false));
        Assert.True(await first);
    }

    /// <summary>The next leader may drop that entry, and have no other for its place.</summary>
    [Fact]
    public async Task It_asks_again_when_the_leader_goes_before_that()
    {
        using var leadership = new CancellationTokenSource();
        _route = new() { Closed = leadership.Token };
        var read = await ReadAsync(confirmations: 1);
        _route.Confirm(0, entry: 1);
        _route = new();
        await leadership.CancelAsync();
        await Eventually.Until("the next leader is asked", () => _route.Asked == 1);
        _route.Confirm(0);
        Assert.True(await read);
    }

    /// <summary>Begins a read, and waits until so many confirmations have been asked for.</summary>
    private async Task<Task<bool>> ReadAsync(int confirmations)
    {
        var read = _barrier.PassAsync().AsTask();
        await Eventually.Until("it is asked about", () => _route.Asked == confirmations);
        return read;
    }

    /// <summary>A way to a leader that confirms when it is told to.</summary>
    private sealed class HeldRoute : IReadRoute
    {
        private readonly List<TaskCompletionSource<long>> _asked = [];

        public CancellationToken Closed { get; init; }

        internal int Asked
        {
            get
            {
                lock (_asked)
                    return _asked.Count;
            }
        }

        internal void Confirm(int number, long entry = 0)
        {
            lock (_asked)
                _asked[number].SetResult(entry);
        }

        public ValueTask<long> ConfirmReadAsync(CancellationToken token)
        {
            var confirmed = new TaskCompletionSource<long>(TaskCreationOptions.RunContinuationsAsynchronously);
            lock (_asked)
                _asked.Add(confirmed);
            return new(confirmed.Task.WaitAsync(token));
        }
    }
}
