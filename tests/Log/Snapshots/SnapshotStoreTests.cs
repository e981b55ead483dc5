using AdvoCache.Core;
using AdvoCache.Log;
using AdvoCache.Tests.Core;
using AdvoCache.Tests.Core.Drawing;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Snapshots;

public sealed class SnapshotStoreTests : IDisposable
{
    private readonly ScratchFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_snapshot_taken_is_the_one_loaded()
    {
        var state = State(seed: 1);
        var snapshots = await Taken((10, state));
        Assert.Equal((10L, 3L), (snapshots.Latest?.Index, snapshots.Latest?.Term));
        Assert.Equal(new FileInfo(snapshots.Latest!.Path).Length, snapshots.Latest.FileBytes); // just taken

        var loaded = Open().LoadNewest();
        Assert.Equal((10L, 3L), (loaded?.Entry, loaded?.Term));
        Assert.Equal(StateDigest.Of(state), StateDigest.Of(loaded!.Store)); // the line above
    }

    [Fact]
    public void Without_a_snapshot_there_is_nothing_to_load()
    {
        Assert.Null(Open().LoadNewest());
        Assert.Null(Open().Latest);
    }

    [Fact]
    public async Task The_newest_snapshot_is_loaded_also_where_the_numbers_grow_longer()
    {
        await Taken((9, State(1)), (100, State(2)), (20, State(3)));
        Assert.Equal(100, Open().LoadNewest()?.Entry);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.3)]
    [InlineData(0.7)]
    [InlineData(0.9999)]
    public async Task A_damaged_snapshot_is_passed_over_for_the_newest_intact_one(double where)
    {
        await Taken((10, State(1)), (20, State(2)));
        var bytes = await File.ReadAllBytesAsync(PathOf(20));
        bytes[(int)(bytes.Length * where)] ^= 0x10;
        await File.WriteAllBytesAsync(PathOf(20), bytes);

        var snapshots = Open();
        Assert.Equal(10, snapshots.LoadNewest()?.Entry);
        Assert.Equal(10, snapshots.Latest?.Index);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(0.5)]
    [InlineData(0.9999)]
    public async Task A_cut_snapshot_is_passed_over_for_the_newest_intact_one(double kept)
    {
        await Taken((10, State(1)), (20, State(2)));
        using (var file = File.OpenWrite(PathOf(20)))
            file.SetLength((long)(file.Length * kept));
        Assert.Equal(10, Open().LoadNewest()?.Entry);
    }

    [Fact]
    public async Task A_snapshot_that_was_never_finished_is_removed()
    {
        await Taken((10, State(1)));
        File.Copy(PathOf(10), PathOf(20) + ".part");
        Assert.Equal(10, Open().LoadNewest()?.Entry);
        Assert.Equal([PathOf(10)], Directory.GetFiles(_folder.Path));
    }

    /// <summary>If it failed for want of room, it has all that there was.</summary>
    [Fact]
    public async Task A_snapshot_that_fails_leaves_no_file()
    {
        Directory.CreateDirectory(PathOf(10));
        await Taken((10, State(1)));
        Assert.Empty(Directory.GetFiles(_folder.Path));
    }

    [Fact]
    public async Task Older_snapshots_are_deleted_and_that_one_stays()
    {
        var snapshots = await Taken((9, State(1)), (10, State(2)), (100, State(3)));
        snapshots.DeleteOlderThan(100);
        Assert.Equal([PathOf(100)], Directory.GetFiles(_folder.Path));
        Assert.Equal(100, Open().LoadNewest()?.Entry);
    }

    [Fact]
    public async Task A_snapshot_is_taken_when_the_log_has_grown_enough()
    {
        var snapshots = new SnapshotStore(_folder.Path, new(leastBytes: 100_000), Quiet.Logger);
        var state = State(1);
        snapshots.EntryApplied(state, 1, 1, 60_000);
        await snapshots.Idle;
        Assert.Null(snapshots.Latest);
        snapshots.EntryApplied(state, 2, 1, 60_000);
        await snapshots.Idle;
        Assert.True(File.Exists(PathOf(2)));
        Assert.Null(snapshots.Latest); // a follower may need what is before it
        snapshots.EntryApplied(state, 3, 1, 24_999);
        Assert.Null(snapshots.Latest);
        snapshots.EntryApplied(state, 4, 1, 1);
        Assert.Equal(2, snapshots.Latest?.Index);
        snapshots.EntryApplied(state, 5, 1, 60_000);
        await snapshots.Idle;
        Assert.Equal(2, snapshots.Latest?.Index);
    }

    [Theory]
    [InlineData("n1", 3, 12, 21)]
    [InlineData("n2", 6, 15, 24)]
    [InlineData("n3", 9, 18, 27)]
    public async Task Nodes_that_apply_the_same_take_their_snapshots_at_different_times(string node, params int[] expected)
    {
        var members = new MemberTable(LogIndex.None, [Member("n3"), Member("n1"), Member("n2")]);
        var snapshots = new SnapshotStore(_folder.Path, new(leastBytes: 900_000), Quiet.Logger) { FirstAfter = members.PartUpTo(node) };
        var state = State(1);
        var taken = new SortedSet<string>(StringComparer.Ordinal);
        for (var entry = 1; entry <= 27; entry++)
        {
            snapshots.EntryApplied(state, entry, 1, 100_000);
            await snapshots.Idle;
            taken.UnionWith(Directory.GetFiles(_folder.Path));
        }
        Assert.Equal(expected.Select(entry => PathOf(entry)), taken.ToList());

        static ClusterMember Member(string name) => new(name, "localhost", 1, "ws://localhost", new("ws://localhost"));
    }

    [Fact]
    public async Task A_snapshot_is_taken_after_so_many_entries_however_small()
    {
        var snapshots = new SnapshotStore(_folder.Path, new(long.MaxValue), Quiet.Logger);
        var state = State(1);
        for (var entry = 1; entry <= SnapshotDistance.LeastEntries; entry++)
            snapshots.EntryApplied(state, entry, 1, 1);
        await snapshots.Idle;
        for (var entry = 1; entry < SnapshotStore.MaxEntriesBehind; entry++)
            snapshots.EntryApplied(state, SnapshotDistance.LeastEntries + entry, 1, 1);
        Assert.Null(snapshots.Latest);
        snapshots.EntryApplied(state, SnapshotDistance.LeastEntries + SnapshotStore.MaxEntriesBehind, 1, 1);
        Assert.Equal(SnapshotDistance.LeastEntries, snapshots.Latest?.Index);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_large_state_has_more_entries_between_two_snapshots_if_there_is_room(bool hasRoom)
    {
        var (state, session) = (new SheetStore(), new SessionId(new(1), 1));
        state.Apply(new JoinNode(session.Node, "n1".Utf8(), 0), SessionId.None);
        state.Apply(new OpenSheet("s".Utf8(), "hash".Utf8(), 100), session);
        for (var key = 0; key < 70; key++)
            state.Apply(new Set($"k{key}".Utf8(), new byte[1_000_000], TtlMs: 1), session);
        await Taken((0, state));
        var stateBytes = new FileInfo(PathOf(0)).Length;
        var snapshots = new SnapshotStore(_folder.Path, new(long.MaxValue) { RoomBytes = () => (2 * stateBytes) - (hasRoom ? 0 : 1) }, Quiet.Logger);
        snapshots.LoadNewest();

        var entry = 1;
        while (!snapshots.IsDueWith(1))
            snapshots.EntryApplied(state, entry++, 1, 1);

        Assert.Equal(hasRoom ? stateBytes / SnapshotDistance.StateBytesPerEntry : SnapshotDistance.LeastEntries, entry);
    }

    [Fact]
    public async Task Those_before_the_latest_go_before_another_is_written()
    {
        var snapshots = await Taken((10, State(1)), (20, State(2)));
        snapshots.Take(State(3), 30, term: 3);
        await snapshots.Idle;
        Assert.Equal([PathOf(20), PathOf(30)], Directory.GetFiles(_folder.Path).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task While_the_log_is_kept_for_a_node_no_snapshot_is_shown_or_taken()
    {
        const int Between = 100_000;
        var retention = new LogRetention(static _ => -1, static _ => false, static () => long.MaxValue, Quiet.Logger);
        var snapshots = new SnapshotStore(_folder.Path, new(Between), Quiet.Logger) { Retention = retention };
        var (state, entry) = (State(1), 0);
        retention.Sending("n2", entry);
        while (entry < LogRetention.MaxDistances)
        {
            snapshots.EntryApplied(state, ++entry, 1, Between);
            await snapshots.Idle;
        }
        Assert.Null(snapshots.Latest);
        Assert.Equal([PathOf(1)], Directory.GetFiles(_folder.Path));
        Assert.False(snapshots.IsDueWith(Between));

        snapshots.EntryApplied(state, ++entry, 1, Between);

        Assert.Equal(1, snapshots.Latest?.Index);
        Assert.True(snapshots.IsDueWith(1));
    }

    /// <summary>The state that the node is sent is older by that factor too.</summary>
    [Fact]
    public async Task The_log_that_is_kept_for_a_node_grows_with_the_expansion_factor()
    {
        var stateBytes = (int)(await Taken((0, State(1)))).Latest!.FileBytes; // just taken
        var retention = new LogRetention(static _ => -1, static _ => false, static () => long.MaxValue, Quiet.Logger);
        var snapshots = new SnapshotStore(_folder.Path, new(leastBytes: stateBytes), Quiet.Logger) { Retention = retention };
        var state = State(1);
        retention.Sending("n2", 0);
        snapshots.EntryApplied(state, 1, 1, stateBytes);
        await snapshots.Idle;

        snapshots.EntryApplied(state, 2, 1, (LogRetention.MaxDistances * SnapshotDistance.ExpansionFactor * stateBytes) - 1);
        Assert.Null(snapshots.Latest);
        snapshots.EntryApplied(state, 3, 1, 1);
        Assert.Equal(1, snapshots.Latest?.Index);
    }

    [Fact]
    public async Task What_is_applied_while_a_snapshot_is_written_is_not_in_it()
    {
        var (state, ann) = (State(1), new SessionId(new(99), 1));
        state.Apply(new JoinNode(ann.Node, "n99".Utf8(), 0), SessionId.None);
        state.Apply(new OpenSheet("large enough to be lent".Utf8(), "hash".Utf8(), 1), ann);
        SetValueOf('1');
        var digest = StateDigest.Of(state);
        var snapshots = Open();
        using (snapshots.Gate.EnterScope())
        {
            snapshots.Take(state, 10, 3);
            SetValueOf('2');
            Scripts.Draw(2, 100, state);
            Assert.True(SpinWait.SpinUntil(() => snapshots.Gate.IsOverdue, Eventually.DefaultTimeout), "The writer did not wait for the applier.");
        }
        await snapshots.Idle;
        Assert.Equal(digest, StateDigest.Of(Open().LoadNewest()!.Store)); // just taken

        void SetValueOf(char digit) => state.Apply(new Set("k".Utf8(), new string(digit, 2000).Utf8(), 60_000), ann);
    }

    /// <summary>Others lend keys and values of the same state under the gate; two who did it at once could lose one loan.</summary>
    [Fact]
    public async Task The_state_is_lent_under_the_gate()
    {
        var snapshots = Open();
        var taking = new Thread(() => snapshots.Take(State(1), 10, 3));
        using (snapshots.Gate.EnterScope())
        {
            taking.Start();
            Assert.True(SpinWait.SpinUntil(() => taking.ThreadState.HasFlag(ThreadState.WaitSleepJoin) || !taking.IsAlive, TimeSpan.FromMinutes(1)));
            Assert.True(taking.IsAlive);
        }
        taking.Join();
        await snapshots.Idle;
        Assert.True(File.Exists(PathOf(10)));
    }

    [Theory]
    [InlineData(true, 10)]
    [InlineData(false, 10)]
    [InlineData(false, 11)]
    public async Task One_that_is_gone_or_cut_between_blocks_is_noticed_and_replaced_once(bool isGone, long entry)
    {
        var snapshots = await Taken((10, State(1)));
        snapshots.ShowNewest();
        var damaged = snapshots.Latest!; // just taken
        Assert.Null(damaged.FindDamage());
        if (isGone)
            File.Delete(damaged.Path);
        else
            await File.WriteAllBytesAsync(damaged.Path, SnapshotFormat.Header(10, 3));
        Assert.NotNull(damaged.FindDamage());

        using (snapshots.Gate.EnterScope())
        {
            snapshots.Replace(damaged, State(1), entry, 3);
            AskAgain();
        }
        await snapshots.Idle;
        AskAgain();
        snapshots.ShowNewest();
        AskAgain();

        Assert.Null(snapshots.Latest!.FindDamage()); // as above
        Assert.Equal(entry, Open().LoadNewest()?.Entry);

        void AskAgain()
        {
            var writing = snapshots.Idle;
            snapshots.Replace(damaged, State(2), 20, 3);
            Assert.Same(writing, snapshots.Idle);
        }
    }

    private static SheetStore State(int seed)
    {
        var store = new SheetStore();
        Scripts.Draw(seed, 500, store);
        return store;
    }

    private async Task<SnapshotStore> Taken(params (long Entry, SheetStore State)[] states)
    {
        var snapshots = Open();
        foreach (var (entry, state) in states)
        {
            snapshots.Take(state, entry, term: 3);
            await snapshots.Idle;
        }
        snapshots.LoadNewest();
        return snapshots;
    }

    private SnapshotStore Open() => new(_folder.Path, new(long.MaxValue), Quiet.Logger);

    private string PathOf(long entry) => Path.Combine(_folder.Path, $"{entry:D20}.snapshot");
}
