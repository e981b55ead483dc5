using System.Buffers;
using System.Globalization;
using AdvoCache.Core;
using AdvoCache.Log;
using AdvoCache.Tests.Support;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Microsoft.Extensions.Time.Testing;
using Microsoft.Win32.SafeHandles;

namespace AdvoCache.Tests.Log.Entries;

/// <summary>What a node does with entries, its leader's and its own.</summary>
public sealed class DurableLogTests : IDisposable
{
    private readonly ScratchFolder _folder = new();
    private readonly FakeTimeProvider _time = new();
    private long _free = long.MaxValue;
    private Action _saveMembers = static () => { };

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Entries_are_on_the_medium_when_their_append_is_acknowledged()
    {
        await using var log = await Open("node");
        await Append(log, first: 1, count: 3);

        // A copy is what a crash at this moment would leave.
        Copy("node", "after the crash");
        await using var reopened = await Open("after the crash");
        Assert.Equal(3, reopened.LastEntryIndex);

        await Append(log, first: 4, count: 1);
        Copy("node", "after another");
        await using var again = await Open("after another");
        Assert.Equal(4, again.LastEntryIndex);
    }

    /// <summary>With each heartbeat the library asks for all that a dead member lacks.</summary>
    [Fact]
    public async Task Entries_that_the_library_only_counts_are_not_looked_up()
    {
        const int Entries = 5_000;
        await using var log = await Open("node");
        await Append(log, first: 1, Entries);
        // The first call of a generic virtual method enters it in a table of the runtime, which may grow then: by 12 KB or more, charged to this thread.
        await log.ForRaft.ReadAsync(new Counter(), 1, 2, CancellationToken.None);

        var before = GC.GetAllocatedBytesForCurrentThread();
        var counting = log.ForRaft.ReadAsync(new Counter(), 1, Entries, CancellationToken.None);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, Entries);
        Assert.Equal(Entries, await counting);
    }

    /// <summary>It would vote a second time in a term in which it has voted.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_log_that_has_forgotten_its_term_is_damaged(bool isEmptied)
    {
        await using var log = await Open("node");
        await Append(log, first: 1, count: 1, term: 3);
        Copy("node", "damaged");
        var state = Path.Combine(_folder.Child("damaged"), TermFile.FileName);
        if (isEmptied)
            await File.WriteAllBytesAsync(state, []);
        else
            File.Delete(state);
        var damage = await Assert.ThrowsAsync<DamagedLogException>(() => Open("damaged"));
        Assert.Contains("term", damage.Message, StringComparison.Ordinal);
    }

    [LinuxFact]
    public async Task A_term_that_cannot_be_written_ends_the_log()
    {
        var failed = new TaskCompletionSource<Exception>();
        File.CreateSymbolicLink(Path.Combine(Directory.CreateDirectory(_folder.Child("node")).FullName, TermFile.FileName), "/dev/full");
        await using var log = Uninitialized("node", failed.SetResult);

        var refusal = await Assert.ThrowsAsync<IOException>(async () => await log.ForRaft.UpdateTermAsync(2, resetLastVote: true));

        await Assert.ThrowsAsync<IOException>(() => Append(log, first: 1, count: 1, term: 2));
        Assert.Same(refusal, await failed.Task);
    }

    [Fact]
    public async Task Raft_votes_by_what_the_log_keeps()
    {
        var (self, other) = (RaftNode.IdOf("n1"), RaftNode.IdOf("n2"));
        await using (var before = await Open("node"))
            await before.ForRaft.UpdateVotedForAsync(other);
        await using var log = await Open("node");
        Assert.False(log.ForRaft.IsVotedFor(self));

        await log.ForRaft.IncrementTermAsync(self);

        Assert.Equal((1, 1), (log.ForRaft.Term, log.Promises.Term));
        Assert.True(log.ForRaft.IsVotedFor(self));
    }

    [Fact]
    public async Task Entries_are_refused_while_the_volume_is_full()
    {
        await using var log = await Open("node");
        await Append(log, first: 1, count: 1);
        _free = 0;
        _time.Advance(TimeSpan.FromSeconds(1)); // the guard looks every few milliseconds
        await Assert.ThrowsAsync<IOException>(() => Append(log, first: 2, count: 1));
        Assert.Equal(1, log.LastEntryIndex);
        _free = long.MaxValue;
        await Append(log, first: 2, count: 1);
        Assert.Equal(2, log.LastEntryIndex);
    }

    [Fact]
    public async Task A_message_that_comes_late_cuts_nothing_off()
    {
        await using var log = await Open("node");
        await Append(log, first: 1, count: 3);
        await Append(log, first: 1, count: 2);
        Assert.Equal(3, log.LastEntryIndex);
    }

    [Fact]
    public async Task Entries_of_a_later_leader_take_the_place_of_those_that_differ()
    {
        await using var log = await Open("node");
        await Append(log, first: 1, count: 3);
        await Append(log, first: 2, count: 1, term: 2);
        Assert.Equal(2, log.LastEntryIndex);
        Assert.Equal("1, 2", await TermsOf(log, from: 1, to: 2));
        Copy("node", "after the crash");
        await using var reopened = await Open("after the crash");
        Assert.Equal("1, 2", await TermsOf(reopened, from: 1, to: 2));
    }

    [Fact]
    public async Task What_is_committed_is_never_replaced()
    {
        await using var log = await Open("node");
        await Append(log, first: 1, count: 3);
        await log.ForRaft.CommitAsync(2, CancellationToken.None);
        await Append(log, first: 1, count: 3);
        await Append(log, first: 3, count: 2, term: 2);
        Assert.Equal("1, 1, 2, 2", await TermsOf(log, from: 1, to: 4));
    }

    /// <summary>As when the others were given older copies of their directories: with its own state this node would answer otherwise than they do.</summary>
    [Theory]
    [InlineData(1, 1, 1)] // another entry in the place of a committed one
    [InlineData(2, 2, 0)] // the same, and nothing behind it yet
    public async Task A_leader_without_what_is_committed_here_stops_the_node(long after, long afterTerm, int count)
    {
        var failed = new TaskCompletionSource<Exception>();
        await using var log = await Open("node", failed.SetResult);
        await Append(log, first: 1, count: 3);
        await log.ForRaft.CommitAsync(3, CancellationToken.None);
        await log.Promises.UpdateTermAsync(2, resetLastVote: true);
        var (message, entries) = Message(after, afterTerm, count, term: 2);
        Assert.Throws<DamagedLogException>(() => log.TryFollow(message, entries, out _, out _));
        Assert.IsType<DamagedLogException>(await failed.Task);
        Assert.Equal("1, 1, 1", await TermsOf(log, from: 1, to: 3));
    }

    [Fact]
    public async Task A_leader_that_has_forgotten_the_term_of_a_committed_entry_is_followed()
    {
        await using var log = await Open("node");
        await Append(log, first: 1, count: 2);
        await log.ForRaft.CommitAsync(2, CancellationToken.None);
        await log.Promises.UpdateTermAsync(2, resetLastVote: true);
        var (message, entries) = await MessageOfRestartedLeader();

        Assert.True(log.TryFollow(message, entries, out var last, out _));
        Assert.Equal(3, last);
    }

    /// <summary>The founder of a cluster that has grown from one node led in term 0.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_forgotten_term_agrees_with_no_entry_that_is_not_committed(long term)
    {
        await using var log = await Open("node");
        await Append(log, first: 1, count: 2, term);
        await log.Promises.UpdateTermAsync(2, resetLastVote: true);
        var (message, entries) = await MessageOfRestartedLeader();

        Assert.False(log.TryFollow(message, entries, out _, out _));
    }

    /// <summary>The rest may be of an earlier leader, whatever the present one has at those indexes.</summary>
    [Fact]
    public async Task No_more_is_committed_than_the_leader_has_compared()
    {
        await using var log = await Open("node");
        await Append(log, first: 1, count: 5);
        await Append(log, first: 3, count: 0);
        Assert.Equal(2, await log.ForRaft.CommitAsync(5, CancellationToken.None));
        Assert.Equal(2, log.LastCommittedEntryIndex);
        await Append(log, first: 3, count: 3);
        Assert.Equal(3, await log.ForRaft.CommitAsync(9, CancellationToken.None));
        Assert.Equal(5, log.LastCommittedEntryIndex);
    }

    [Fact]
    public async Task What_came_before_a_message_broke_stays()
    {
        await using var log = await Open("node");
        var (message, entries) = Message(after: 0, afterTerm: 0, count: 3, term: 0);
        Assert.Throws<InvalidDataException>(() => log.TryFollow(message, entries.AsSpan(..^1), out _, out _));
        Copy("node", "after the crash");
        await using var reopened = await Open("after the crash");
        Assert.Equal((2, 2), (log.LastEntryIndex, reopened.LastEntryIndex));
    }

    [Fact]
    public async Task Another_entry_with_the_index_and_term_of_one_that_is_here_stops_the_node()
    {
        var failed = new TaskCompletionSource<Exception>();
        await using var log = await Open("node", failed.SetResult);
        await Append(log, first: 1, count: 1);
        var (message, entries) = Message(after: 0, afterTerm: 0, count: 1, term: 1, at: 2);
        Assert.Throws<DamagedLogException>(() => log.TryFollow(message, entries, out _, out _));
        Assert.IsType<DamagedLogException>(await failed.Task);
    }

    /// <summary>A vote for a later term was given on what this log had; what an earlier leader adds must not be acknowledged behind that.</summary>
    [Fact]
    public async Task Entries_of_a_leader_whose_term_is_over_are_refused()
    {
        await using var log = await Open("node");
        await Append(log, first: 1, count: 1, term: 2);
        var (message, entries) = Message(after: 1, afterTerm: 2, count: 1, term: 1);
        Assert.False(log.TryFollow(message, entries, out _, out _));
        Assert.Equal(1, log.LastEntryIndex);
    }

    [Fact]
    public async Task Entries_behind_one_that_this_log_has_not_are_refused()
    {
        await using var log = await Open("node");
        await Append(log, first: 1, count: 2);
        foreach (var (after, afterTerm) in new[] { (3L, 1L), (2L, 2L) })
        {
            var (message, entries) = Message(after, afterTerm, count: 1, term: 1);
            Assert.False(log.TryFollow(message, entries, out _, out _));
        }
        Assert.Equal(2, log.LastEntryIndex);
    }

    [Fact]
    public async Task A_leader_writes_messages_of_what_it_has_while_its_term_lasts()
    {
        await using var log = await Open("leader");
        await Append(log, first: 1, count: 3, term: 1);
        await log.Promises.UpdateTermAsync(2, resetLastVote: true);
        await log.ForRaft.AppendAsync(new BinaryLogEntry { Content = Codec.Entries.Of(new Moment(1)), Term = 2 }, CancellationToken.None);

        await using var follower = await Open("follower");
        await follower.Promises.UpdateTermAsync(2, resetLastVote: true);
        var frame = new ArrayBufferWriter<byte>();
        Assert.True(log.TryWriteMessage(frame, RaftRequest.Append, term: 2, after: 0, int.MaxValue, completesMajority: false, out var last, out _));
        var bytes = RaftMessage.End(frame)[RaftConnection.LengthBytes..];
        Assert.True(follower.TryFollow(RaftMessage.Read(bytes), bytes[RaftMessage.HeaderBytes..], out var matched, out _));
        Assert.Equal((4, 4), (last, matched));
        Assert.Equal("1, 1, 1, 2", await TermsOf(follower, from: 1, to: 4));

        frame.Clear();
        Assert.True(log.TryWriteMessage(frame, RaftRequest.Append, term: 2, after: 1, maxBytes: 1, completesMajority: false, out last, out _));
        Assert.Equal(1, last); // the header is more already
        Assert.False(log.TryWriteMessage(frame, RaftRequest.Append, term: 1, after: 0, int.MaxValue, completesMajority: false, out _, out _));
        Assert.False(log.TryWriteMessage(frame, RaftRequest.Append, term: 2, after: 5, int.MaxValue, completesMajority: false, out _, out _));
    }

    /// <summary>A majority may have an entry of an earlier term, and another leader still replace it (Raft, 5.4.2).</summary>
    [Fact]
    public async Task A_leader_commits_entries_of_earlier_terms_with_one_of_its_own_only()
    {
        await using var log = await Open("node");
        await Append(log, first: 1, count: 2, term: 1);
        await log.Promises.UpdateTermAsync(2, resetLastVote: true);
        Assert.False(log.TryCommitInTerm(term: 2, index: 2));
        Assert.Equal(0, log.LastCommittedEntryIndex);
        await log.ForRaft.AppendAsync(new BinaryLogEntry { Content = Codec.Entries.Of(new Moment(1)), Term = 2 }, CancellationToken.None);
        Assert.True(log.TryCommitInTerm(term: 2, index: 3));
        Assert.Equal(3, log.LastCommittedEntryIndex);
    }

    [Fact]
    public async Task The_leader_learns_the_index_of_what_it_appends()
    {
        await using var log = await Open("node");
        await log.Promises.UpdateTermAsync(4, resetLastVote: true);
        for (var index = 1; index <= 3; index++)
            Assert.Equal(index, await log.ForRaft.AppendAsync(new BinaryLogEntry { Content = Codec.Entries.Of(new Moment(1)), Term = 4 }, CancellationToken.None));
        Assert.Equal("4, 4, 4", await TermsOf(log, from: 1, to: 3));
        Assert.Equal(3, await log.ForRaft.CommitAsync(3, CancellationToken.None));
        await log.ForRaft.WaitForApplyAsync(3, CancellationToken.None);
    }

    /// <summary>It would count as agreed upon with the leader of today, and be committed in that one's name.</summary>
    /// <summary>The library would give up, and be a candidate for ever that asks nobody.</summary>
    [Fact]
    public async Task The_first_entry_of_a_leader_waits_until_it_can_be_written()
    {
        await using var log = await Open("node");
        await log.Promises.UpdateTermAsync(1, resetLastVote: true);
        var entries = Path.Combine(_folder.Child("node"), "entries");
        Directory.Delete(entries, recursive: true);
        var appending = log.ForRaft.AppendAsync(new BinaryLogEntry { Content = default, Term = 1 }).AsTask();
        Assert.False(appending.IsCompleted);

        Directory.CreateDirectory(entries);

        Assert.Equal(1, await appending.WaitAsync(Eventually.DefaultTimeout));
        Assert.Equal(1, log.LastEntryIndex);
    }

    [Fact]
    public async Task A_leader_whose_term_is_over_appends_nothing()
    {
        await using var log = await Open("node");
        await log.Promises.UpdateTermAsync(2, resetLastVote: true);
        await Append(log, first: 1, count: 1, term: 2);
        await Assert.ThrowsAsync<NotLeaderException>(
            async () => await log.ForRaft.AppendAsync(new BinaryLogEntry { Content = Codec.Entries.Of(new Moment(1)), Term = 1 }, CancellationToken.None));
        Assert.Equal(1, await log.ForRaft.CommitAsync(2, CancellationToken.None));
    }

    [Fact]
    public async Task A_log_whose_files_cannot_be_cut_takes_nothing_any_more()
    {
        var failed = new TaskCompletionSource<Exception>();
        await using var log = await Open("node", failed.SetResult);
        await Append(log, first: 1, count: 3);
        var files = Path.Combine(_folder.Child("node"), "entries");
        Directory.Move(files, files + " elsewhere");
        await Assert.ThrowsAnyAsync<IOException>(() => Append(log, first: 1, count: 1, term: 2));
        await failed.Task;
        await Assert.ThrowsAnyAsync<IOException>(() => Append(log, first: 4, count: 1));
        Assert.Equal(3, log.LastEntryIndex);
    }

    /// <summary>The system tells of a lost write once, so a sync that succeeds beside a failure proves nothing.</summary>
    [Fact]
    public async Task A_sync_under_way_does_not_count_once_the_files_have_failed()
    {
        var mayEnd = new TaskCompletionSource();
        await using var log = await Open("node", static _ => { }, _ => mayEnd.Task.Wait());
        await log.Promises.UpdateTermAsync(1, resetLastVote: true);
        var (message, entries) = Message(after: 0, afterTerm: 0, count: 1, term: 1);
        Assert.True(log.TryFollow(message, entries, out _, out var synced));
        var files = Path.Combine(_folder.Child("node"), "entries");
        Directory.Move(files, files + " elsewhere");
        await Assert.ThrowsAnyAsync<IOException>(() => Append(log, first: 1, count: 1, term: 2));

        mayEnd.SetResult();

        await Assert.ThrowsAnyAsync<IOException>(() => synced);
    }

    [Fact]
    public async Task Older_snapshots_go_when_the_leaders_is_installed()
    {
        var own = new SnapshotStore(_folder.Child("own"), new(long.MaxValue), Quiet.Logger);
        await using var log = await Open("log", snapshots: own);
        own.Take(new(), entry: 10, term: 1);
        await Receive(own, new(), entry: 20);

        await log.InstallAsync(20, CancellationToken.None);

        await Eventually.Until("only the leader's is left", () => Directory.GetFiles(_folder.Child("own")) is [var only] && only == own.Latest?.Path);
    }

    [Fact]
    public async Task Nothing_is_applied_to_a_snapshot_that_was_installed_by_half()
    {
        var failed = new TaskCompletionSource<Exception>();
        var own = new SnapshotStore(_folder.Child("own"), new(long.MaxValue), Quiet.Logger);
        await using var log = await Open("log", failed.SetResult, snapshots: own);
        await Append(log, first: 1, count: 3);
        Assert.True(log.TryCommitInTerm(term: 1, index: 3));
        var state = new SheetStore();
        state.Apply(new SetMembers(LogIndex.None, new byte[1]), SessionId.None);
        await Receive(own, state, entry: 20);
        _saveMembers = static () => throw new IOException("The members cannot be saved.");

        var refusal = await Assert.ThrowsAsync<IOException>(async () => await log.InstallAsync(20, CancellationToken.None));

        await Assert.ThrowsAsync<IOException>(() => log.WaitForApplyAsync(1, CancellationToken.None));
        Assert.Same(refusal, await failed.Task);
        Assert.Equal(0, log.LastAppliedEntryIndex);
    }

    /// <summary>Its node would go on to vote and to lead, and never get past that entry.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_entry_that_cannot_be_read_ends_the_log(bool isForFollower)
    {
        var failed = new TaskCompletionSource<Exception>();
        await using (var before = await Open("node"))
            await Append(before, first: 1, count: 1);
        await using var log = await Open("node", failed.SetResult);
        var segment = Directory.GetFiles(_folder.Child("node"), "*" + Segment.Suffix, SearchOption.AllDirectories).Single();
        File.OpenHandle(segment, FileMode.Truncate, FileAccess.Write, FileShare.ReadWrite).Dispose();

        if (isForFollower)
            Assert.Throws<EndOfStreamException>(() => log.TryWriteMessage(new(), RaftRequest.Append, term: 1, after: 0, maxBytes: 1024, completesMajority: false, out _, out _));
        else
            await log.CommitAsync(1, CancellationToken.None);

        Assert.Throws<IOException>(() => log.Append(term: 1, []));
        Assert.IsType<EndOfStreamException>(await failed.Task);
    }

    /// <summary>As the leader of that term, which has the same entries before.</summary>
    private static async Task Append(DurableLog log, long first, int count, long term = 1)
    {
        if (log.Promises.Term < term)
            await log.Promises.UpdateTermAsync(term, resetLastVote: true);
        var after = first - 1;
        var afterTerm = after == 0 ? 0 : long.Parse(await TermsOf(log, after, after), CultureInfo.InvariantCulture);
        var (message, entries) = Message(after, afterTerm, count, term);
        Assert.True(log.TryFollow(message, entries, out var last, out _));
        Assert.Equal(after + count, last);
    }

    private static (RaftMessage Message, byte[] Entries) Message(long after, long afterTerm, int count, long term, long at = 1)
    {
        var entries = new ArrayBufferWriter<byte>();
        for (var i = 0; i < count; i++)
            RaftMessage.Add(entries, term, Codec.Entries.Of(new Moment(at)));
        return (new(RaftRequest.Append, term, after, afterTerm, Committed: 0), entries.WrittenSpan.ToArray());
    }

    /// <summary>With entry 3, in term 2. Its files begin with that entry, and its snapshot is of it: so nothing tells it the term of the one before.</summary>
    private async Task<(RaftMessage Message, byte[] Entries)> MessageOfRestartedLeader()
    {
        var files = new SegmentedLog(Path.Combine(_folder.Child("leader"), DurableLog.EntriesFolder), snapshotIndex: 2, snapshotTerm: 1, static failure => Assert.Fail(failure.Message));
        files.Append(term: 1, Codec.Entries.Of(new Moment(1)), committed: 2, unread: 0);
        files.WriteOut();
        files.Close();
        using (var promises = new TermFile(_folder.Child("leader"), static failure => Assert.Fail(failure.Message)))
            await promises.UpdateTermAsync(2, resetLastVote: true);
        var snapshots = new SnapshotStore(_folder.Child("leader snapshots"), new(long.MaxValue), Quiet.Logger);
        snapshots.Take(new(), entry: 3, term: 1);
        await snapshots.Idle;
        snapshots.ShowNewest();

        await using var leader = await Open("leader", snapshots: snapshots);
        var frame = new ArrayBufferWriter<byte>();
        Assert.True(leader.TryWriteMessage(frame, RaftRequest.Append, term: 2, after: 2, int.MaxValue, completesMajority: false, out _, out _));
        var bytes = RaftMessage.End(frame)[RaftConnection.LengthBytes..];
        return (RaftMessage.Read(bytes), bytes[RaftMessage.HeaderBytes..].ToArray());
    }

    private static async Task<string> TermsOf(DurableLog log, long from, long to)
        => string.Join(", ", await log.ForRaft.ReadAsync(new Terms(), from, to, CancellationToken.None));

    private sealed class Counter : ILogEntryConsumer<IRaftLogEntry, int>
    {
        public ValueTask<int> ReadAsync<TEntry, TList>(TList entries, long? snapshotIndex, CancellationToken token)
            where TEntry : IRaftLogEntry
            where TList : IReadOnlyList<TEntry>
            => new(entries.Count);
    }

    private sealed class Terms : ILogEntryConsumer<IRaftLogEntry, long[]>
    {
        public ValueTask<long[]> ReadAsync<TEntry, TList>(TList entries, long? snapshotIndex, CancellationToken token)
            where TEntry : IRaftLogEntry
            where TList : IReadOnlyList<TEntry>
            => new([.. entries.Select(static entry => entry.Term)]);
    }

    private async Task<DurableLog> Open(string name, Action<Exception>? failed = null, Action<SafeFileHandle>? sync = null, SnapshotStore? snapshots = null)
    {
        var log = Uninitialized(name, failed, sync, snapshots);
        await log.InitializeAsync(CancellationToken.None);
        return log;
    }

    private DurableLog Uninitialized(string name, Action<Exception>? failed, Action<SafeFileHandle>? sync = null, SnapshotStore? snapshots = null)
    {
        snapshots ??= new(_folder.Child($"{name} snapshots"), new(long.MaxValue), Quiet.Logger);
        var submissions = new SubmissionQueue(TimeProvider.System, TimeSpan.FromSeconds(5));
        var store = new ReplicatedStore(submissions, snapshots, new(TimeProvider.System), Quiet.Logger) { MembersSet = (_, _) => _saveMembers() };
        return new(_folder.Child(name), store, new(() => _free, static () => true, _time, Quiet.Logger), failed ?? (static failure => Assert.Fail(failure.Message)), sync);
    }

    private async Task Receive(SnapshotStore own, SheetStore state, long entry)
    {
        var leaders = new SnapshotStore(_folder.Child("leader"), new(long.MaxValue), Quiet.Logger);
        leaders.Take(state, entry, term: 1);
        await leaders.Idle;
        await using var sent = File.OpenRead(Directory.GetFiles(_folder.Child("leader")).Single());
        await own.ReceiveAsync(sent.CopyToAsync, CancellationToken.None);
    }

    private void Copy(string from, string to)
    {
        foreach (var file in new DirectoryInfo(_folder.Child(from)).EnumerateFiles("*", SearchOption.AllDirectories))
        {
            var target = Path.Combine(_folder.Child(to), Path.GetRelativePath(_folder.Child(from), file.FullName));
            Directory.CreateDirectory(Path.GetDirectoryName(target) ?? to);
            file.CopyTo(target);
        }
    }
}
