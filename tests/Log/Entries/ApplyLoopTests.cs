using AdvoCache.Log;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace AdvoCache.Tests.Log.Entries;

/// <summary>Which thread applies what, and who hears of it.</summary>
public sealed class ApplyLoopTests
{
    private readonly Applier _applier = new();
    private readonly ApplyLoop _loop;

    public ApplyLoopTests() => _loop = new(_applier, index => new(term: 1, new byte[_applier.LengthOf(index)]), applied: 0);

    [Fact]
    public void Little_is_applied_on_the_thread_that_commits_it()
    {
        Commit(3);
        Assert.Equal([1, 2, 3], _applier.Applied);
        Assert.Equal(3, _loop.Applied);
        Assert.All(_applier.Threads, static thread => Assert.Equal(Environment.CurrentManagedThreadId, thread));
    }

    [Fact]
    public async Task What_would_have_to_wait_is_applied_on_another()
    {
        _applier.RefusesHere = index => index == 2;
        Assert.Equal(1, await AppliedHereAsync(3));
    }

    [Fact]
    public async Task What_is_beyond_the_budget_is_applied_on_another()
    {
        _applier.CostBytes = ApplyLoop.BudgetBytes / 2;
        Assert.Equal(2, await AppliedHereAsync(3));
    }

    [Fact]
    public async Task A_long_entry_is_applied_on_another()
    {
        _applier.LengthOf = static index => ApplyLoop.MaxBytesHere + index - 1;
        Assert.Equal(1, await AppliedHereAsync(3));
    }

    /// <summary>Under load it never runs dry, and what is queued in the pool would wait behind it.</summary>
    [Fact]
    public async Task No_thread_of_the_pool_applies()
    {
        var inPool = 0;
        _applier.Holds = _ => inPool += Thread.CurrentThread.IsThreadPoolThread ? 1 : 0;
        _applier.RefusesHere = static _ => true;
        Assert.Equal(0, await AppliedHereAsync(1));

        await _loop.ClaimAsync();
        Commit(2);
        _loop.Release(1);
        await _loop.WaitAsync(2, CancellationToken.None);
        Assert.Equal(0, inPool);
    }

    [Fact]
    public async Task Whoever_waits_hears_of_it_when_it_is_applied()
    {
        var second = _loop.WaitAsync(2, CancellationToken.None);
        Commit(1);
        Assert.False(second.IsCompleted);
        Commit(2);
        Assert.True(second.IsCompletedSuccessfully);
        await _loop.WaitAsync(1, CancellationToken.None);
        using var cancelled = new CancellationTokenSource();
        var never = _loop.WaitAsync(9, cancelled.Token);
        await cancelled.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => never);
    }

    [Fact]
    public async Task A_failure_ends_it_and_reaches_all_who_wait()
    {
        var waiting = _loop.WaitAsync(2, CancellationToken.None);
        _applier.Fails = static index => index == 2;
        Commit(3);
        await Assert.ThrowsAsync<InvalidDataException>(() => waiting);
        await Assert.ThrowsAsync<InvalidDataException>(() => _loop.WaitAsync(3, CancellationToken.None));
        Assert.Equal([1], _applier.Applied);
        await _loop.ClaimAsync();
    }

    [Fact]
    public async Task Claims_are_given_one_after_the_other()
    {
        await _loop.ClaimAsync();
        Task[] claims = [_loop.ClaimAsync(), _loop.ClaimAsync()];
        _loop.Release(0);
        await claims[0];
        Assert.False(claims[1].IsCompleted);
        _loop.Release(0);
        await claims[1];
    }

    [Fact]
    public async Task A_claim_waits_for_the_entry_under_way_and_holds_up_those_behind_it()
    {
        using var entered = new ManualResetEventSlim();
        using var leave = new ManualResetEventSlim();
        _applier.Holds = index =>
        {
            if (index != 1)
                return;
            entered.Set();
            leave.Wait();
        };
        var committing = Task.Run(() => Commit(2));
        entered.Wait();
        var claim = _loop.ClaimAsync();
        Assert.False(claim.IsCompleted);
        leave.Set();
        await claim;
        await committing;
        Assert.Equal([1], _applier.Applied);
        Commit(5);
        Assert.Equal([1], _applier.Applied);

        // A snapshot stands for 2 to 4.
        _loop.Release(4);
        await _loop.WaitAsync(5, CancellationToken.None);
        Assert.Equal([1, 5], _applier.Applied);
    }

    [Fact]
    public async Task A_stop_fails_who_waits_and_ends_the_thread()
    {
        Thread? applying = null;
        _applier.Holds = _ => applying = Thread.CurrentThread;
        _applier.RefusesHere = static _ => true;
        await AppliedHereAsync(1);
        await Task.Yield(); // off the thread that applies
        var waiting = _loop.WaitAsync(2, CancellationToken.None);

        await _loop.StopAsync(new ObjectDisposedException("log"));

        await Assert.ThrowsAsync<ObjectDisposedException>(() => waiting);
        Assert.True(applying!.Join(TimeSpan.FromSeconds(20)));
    }

    [Fact]
    public async Task Entries_wait_for_what_is_done_between_them()
    {
        Assert.Equal(0, await _loop.BetweenEntriesAsync(() =>
        {
            Commit(2);
            return _loop.Applied;
        }));
        await _loop.WaitAsync(2, CancellationToken.None).WaitAsync(TimeSpan.FromSeconds(20));
    }

    [Fact]
    public async Task Nothing_is_done_with_a_state_in_which_an_entry_has_failed()
    {
        _applier.Fails = static index => index == 2;
        Commit(2);
        await Assert.ThrowsAsync<InvalidDataException>(() => _loop.BetweenEntriesAsync(static () => true));
    }

    /// <summary>Commits so many entries on a thread that is none of the pool; answers how many of them that thread applied.</summary>
    private async Task<int> AppliedHereAsync(int entries)
    {
        var committer = await Task.Factory.StartNew(
            () =>
            {
                Commit(entries);
                return Environment.CurrentManagedThreadId;
            },
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
        await _loop.WaitAsync(entries, CancellationToken.None);
        Assert.Equal(Enumerable.Range(1, entries).Select(static index => (long)index), _applier.Applied);
        return _applier.Threads.TakeWhile(thread => thread == committer).Count();
    }

    private void Commit(long index)
    {
        Assert.True(_loop.TryCommit(index));
        _loop.Go();
    }

    private sealed class Applier : IEntryApplier
    {
        internal List<long> Applied { get; } = [];

        internal List<int> Threads { get; } = [];

        internal Predicate<long> RefusesHere { get; set; } = static _ => false;

        internal Predicate<long> Fails { get; set; } = static _ => false;

        internal Action<long> Holds { get; set; } = static _ => { };

        internal Func<long, long> LengthOf { get; set; } = static index => index % 7;

        internal int CostBytes { get; set; }

        public ISnapshot? Snapshot => null;

        public bool IsShort(ReadOnlyMemory<byte> payload, ref int budgetBytes) => (budgetBytes -= CostBytes) >= 0;

        public bool TryApply(long index, long term, ReadOnlyMemory<byte> payload, bool here)
        {
            if (here && RefusesHere(index))
                return false;
            if (Fails(index))
                throw new InvalidDataException();
            Holds(index);
            Assert.Equal(LengthOf(index), payload.Length);
            Applied.Add(index);
            Threads.Add(Environment.CurrentManagedThreadId);
            return true;
        }

        public ValueTask InstallAsync(long index, CancellationToken token) => throw new NotSupportedException();

        public void ShowNewestSnapshot() => throw new NotSupportedException();

        public void DeleteSnapshotsBefore(long index) => throw new NotSupportedException();
    }
}
