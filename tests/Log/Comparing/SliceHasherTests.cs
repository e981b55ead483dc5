using System.Collections.Concurrent;
using AdvoCache.Core;
using AdvoCache.Log;
using AdvoCache.Tests.Core;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Comparing;

public sealed class SliceHasherTests : IDisposable
{
    private static readonly SessionId Ann = new(new(1), 1);

    private readonly FairLock _gate = new();
    private readonly SheetStore _store = new();
    private readonly ConcurrentQueue<ReportDigest> _reported = [];
    private readonly TaskCompletionSource _mayReport = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stopping = new();
    private readonly LineLog _lines = new();
    private readonly SliceHasher _hasher;
    private int _toLose;

    public SliceHasherTests()
    {
        _hasher = new("n1", _gate, SubmitAsync, TimeProvider.System, _lines, _stopping.Token);
        _store.Apply(new JoinNode(Ann.Node, "n1".Utf8(), 0), SessionId.None);
        _store.Apply(new OpenSheet("s".Utf8(), "hash".Utf8(), 10_000), Ann);
        SetAll("1");
    }

    public void Dispose() => _stopping.Dispose();

    [Fact]
    public async Task The_state_goes_on_and_the_digest_is_of_what_it_was()
    {
        var slice = Slice();
        var digest = DigestOf(slice);
        _hasher.Begin(7, slice);
        SetAll("2");
        await FinishAsync();
        var report = Assert.Single(_reported);
        Assert.Equal((7L, "n1", (long)StateSlice.Form, digest), (report.Comparison, report.Node.ToArray().Plain(), report.Form, Convert.ToHexStringLower(report.Digest.Span)));
    }

    [Fact]
    public async Task The_command_that_is_being_applied_is_waited_for()
    {
        using (_gate.EnterScope())
        {
            _hasher.Begin(7, Slice());
            Assert.True(SpinWait.SpinUntil(() => _gate.IsOverdue, Eventually.DefaultTimeout));
        }
        await FinishAsync();
        Assert.Single(_reported);
    }

    [Fact]
    public async Task A_node_that_is_behind_leaves_comparisons_out_until_it_has_caught_up()
    {
        for (var entry = 1; entry <= 4; entry++)
            _hasher.Begin(entry, Slice());
        await FinishAsync();
        _hasher.Begin(5, Slice());
        await FinishAsync();
        Assert.Equal([1, 2, 5], _reported.Select(static report => report.Comparison).Order());
        Assert.Equal([163, 163], _lines.Ids);
    }

    [Fact]
    public async Task A_report_that_is_lost_is_made_again()
    {
        _toLose = 1;
        _hasher.Begin(7, Slice());
        await FinishAsync();
        Assert.Equal(7, Assert.Single(_reported).Comparison);
    }

    [Fact]
    public async Task A_node_that_stops_does_not_wait_for_its_report()
    {
        _hasher.Begin(7, Slice());
        await _stopping.CancelAsync();
        await _hasher.Idle.WaitAsync(Eventually.DefaultTimeout);
        Assert.Empty(_lines.Ids);
    }

    private string DigestOf(StateSlice slice)
    {
        using var copy = new StateCopy(slice, new NativeBlocks());
        copy.Complete(_gate.PassThrough);
        return StateDigest.Of(copy);
    }

    private async Task<Reply?> SubmitAsync(ReportDigest report)
    {
        await _mayReport.Task;
        if (Interlocked.Decrement(ref _toLose) >= 0)
            return null;
        _reported.Enqueue(report);
        return default(Reply);
    }

    private Task FinishAsync()
    {
        _mayReport.TrySetResult();
        return _hasher.Idle.WaitAsync(Eventually.DefaultTimeout);
    }

    private StateSlice Slice()
    {
        _store.Apply(new CompareDigests(default, 0), SessionId.None);
        return Assert.IsType<StateSlice>(_store.ToCompare);
    }

    private void SetAll(string value)
    {
        for (var key = 0; key < 5_000; key++)
        {
            using (_gate.EnterScope())
                _store.Apply(new Set($"k{key}".Utf8(), value.Utf8(), 60_000), Ann);
        }
    }
}
