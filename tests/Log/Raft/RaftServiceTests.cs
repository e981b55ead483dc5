using AdvoCache.Core;
using AdvoCache.Log;
using AdvoCache.Tests.Support;
using DotNext.Diagnostics;

namespace AdvoCache.Tests.Log.Raft;

/// <summary>A follower's answers to a leader, which these tests play, over a real socket.</summary>
public sealed class RaftServiceTests : IAsyncLifetime
{
    private const int MaxUnappliedBytes = 3 * SegmentedLog.SegmentBytes / 2;

    private OneOfThree _node = null!;
    private RaftConnection _leader = null!;
    private Thread _service = null!;

    private Timestamp HeardAt => _node.Raft.Succession.LeaderHeardAt;

    public async Task InitializeAsync()
    {
        _node = await OneOfThree.OpenAsync(onDisk: true);
        await _node.Raft.SetVotersAsync(_node.Members.Table);
        (_leader, var follower) = ConnectedPair.Open();
        var service = new RaftService(_node.Raft, _node.Log, "n2", follower) { MaxUnappliedBytes = MaxUnappliedBytes };
        _service = new(service.Run);
        _service.Start();
    }

    public async Task DisposeAsync()
    {
        _node.LetSync();
        _leader.Dispose();
        _service.Join();
        await _node.DisposeAsync();
    }

    /// <summary>They are synced together, and yet each has its answer, before that to anything else.</summary>
    [Fact]
    public void Entries_that_come_together_are_answered_in_their_order()
    {
        const long Term = 1_000;
        _leader.Send([
            .. Append(Term, after: 0, afterTerm: 0), .. Append(Term, after: 1, Term), .. Append(Term, after: 7, Term), .. Append(Term, after: 2, Term),
            .. Frame(new(RaftRequest.PreVote, Term - 1, Index: 0, IndexTerm: 0, Committed: 0)), .. Append(Term, after: 3, Term),
        ]);

        Assert.Equal((RaftOutcome.Accepted, 1), Hear());
        Assert.Equal((RaftOutcome.Accepted, 2), Hear());
        Assert.Equal(RaftOutcome.Refused, Hear().Outcome);
        Assert.Equal((RaftOutcome.Accepted, 3), Hear());
        Assert.Equal((RaftOutcome.Refused, 0), Hear());
        Assert.Equal((RaftOutcome.Accepted, 4), Hear());
    }

    [Fact]
    public async Task What_is_on_the_disk_is_committed_while_the_entry_that_tells_of_it_is_synced()
    {
        const long Term = 1_000;
        _leader.Send(Append(Term, after: 0, afterTerm: 0));
        Assert.Equal((RaftOutcome.Accepted, 1), Hear());
        _node.HoldSyncs();

        _leader.Send(Append(Term, after: 1, Term, committed: 2));

        await Eventually.Until("the first is applied", () => _node.Log.LastAppliedEntryIndex > 0);
        Assert.Equal(1, _node.Log.LastCommittedEntryIndex);
        _node.LetSync();
        Assert.Equal((RaftOutcome.Accepted, 2), Hear());
        await Eventually.Until("the second is applied", () => _node.Log.LastAppliedEntryIndex == 2);
    }

    /// <summary>A leader in memory counts on the entry that it sends. If a power cut takes that, another leader may replace the one before it (Raft, figure 8).</summary>
    [Fact]
    public async Task An_entry_of_an_earlier_term_is_not_committed_before_one_of_this_is_on_the_disk()
    {
        const long Term = 1_000;
        _leader.Send(Append(Term - 2, after: 0, afterTerm: 0));
        Assert.Equal((RaftOutcome.Accepted, 1), Hear());
        _node.HoldSyncs();

        _leader.Send(Append(Term, after: 1, Term - 2, committed: 2));

        Assert.True(_leader.TryRead(out var frame));
        Assert.Equal(RaftOutcome.Wait, RaftAnswer.Read(frame.Span).Outcome);
        Assert.Equal(0, _node.Log.LastCommittedEntryIndex);
        _node.LetSync();
        await Eventually.Until("both are applied", () => _node.Log.LastAppliedEntryIndex == 2);
    }

    [Fact]
    public async Task It_takes_no_more_entries_while_too_much_waits_to_be_applied()
    {
        const long Term = 1_000;
        const int Taken = 17;
        var parcel = new Parcel(new(1));
        parcel.Add(new Set("k"u8.ToArray(), new byte[MaxUnappliedBytes / (Taken - 1)], 1), SessionId.None, new Unawaited(), request: 1, deadlineMs: 0);
        var entry = Codec.Entries.Of(new Moment(1), parcel);

        var lastWhileHeld = await _node.Log.BetweenEntriesAsync(() =>
        {
            for (var after = 0; after < Taken; after++)
            {
                _leader.Send(Frame(new(RaftRequest.Append, Term, after, after == 0 ? 0 : Term, Committed: after + 1), entry));
                Assert.Equal((RaftOutcome.Accepted, after + 1), Hear());
            }
            _leader.Send(Frame(new(RaftRequest.Append, Term, Taken, Term, Committed: 0)));
            Assert.Equal((RaftOutcome.Accepted, Taken), Hear());
            _leader.Send(Append(Term, after: Taken, Term));
            Assert.True(_leader.TryRead(out var frame));
            Assert.Equal(RaftOutcome.Wait, RaftAnswer.Read(frame.Span).Outcome);
            return _node.Log.LastEntryIndex;
        });

        Assert.Equal(Taken, lastWhileHeld);
        Assert.Equal((RaftOutcome.Accepted, Taken + 1), Hear());
    }

    /// <summary>Or the node would stand for election under a leader that has nothing to say but its heartbeats.</summary>
    /// <param name="isSlowToFollow">As when the new term goes to a busy disk.</param>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_library_hears_of_a_message_that_no_other_follows_and_of_the_silence_not(bool isSlowToFollow)
    {
        const long Term = 1_000;
        if (isSlowToFollow)
            _node.Raft.LeaderChanged = () => Silence().Wait();
        await Eventually.Until("the library knows the others", () => _node.Raft.Others.Length == 2);
        _leader.Send(Append(Term, after: 0, afterTerm: 0));
        Assert.Equal((RaftOutcome.Accepted, 1), Hear());
        var before = await Silence();

        _leader.Send(Frame(new(RaftRequest.Append, Term, Index: 1, IndexTerm: Term, Committed: 0)));
        Assert.Equal((RaftOutcome.Accepted, 1), Hear());
        await Eventually.Until("the library has heard", () => HeardAt > before);
        await Silence();
    }

    /// <summary>As when a term goes to a disk that hangs. After a silence the leader connects anew, and each connection would leave a thread behind.</summary>
    [Fact]
    public async Task While_the_library_is_held_up_the_leader_is_told_to_wait_as_for_a_disk()
    {
        const long Term = 1_000;
        var (holds, goOn) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), new TaskCompletionSource());
        _node.Raft.LeaderChanged = () =>
        {
            holds.TrySetResult();
            goOn.Task.Wait();
        };
        var holding = Task.Run(() => _node.Raft.HearAsync(RaftNode.IdOf("n3"), Term - 1));
        try
        {
            await holds.Task.WaitAsync(Eventually.DefaultTimeout);

            _leader.Send(Append(Term, after: 0, afterTerm: 0));

            var said = await Task.Run(() => _leader.TryRead(out var frame) ? RaftAnswer.Read(frame.Span) : default).WaitAsync(Eventually.DefaultTimeout);
            Assert.Equal((RaftOutcome.Wait, 1), (said.Outcome, said.Index));
        }
        finally
        {
            goOn.SetResult();
            await holding;
        }
        Assert.Equal((RaftOutcome.Accepted, 1), Hear());
    }

    /// <summary>Else neither of the two would ever stand: one for its term, the other for its log.</summary>
    [Theory]
    [InlineData(2, true)]
    [InlineData(0, false)]
    public async Task Who_is_terms_behind_may_stand_if_it_knows_more(long itsLastEntry, bool mayStand)
    {
        await Eventually.Until("the library knows the others", () => _node.Raft.Others.Length == 2);
        _leader.Send([.. Append(term: 1, after: 0, afterTerm: 0), .. Frame(new(RaftRequest.Append, Term: 3, Index: 1, IndexTerm: 1, Committed: 0))]);
        Assert.Equal([(RaftOutcome.Accepted, 1), (RaftOutcome.Accepted, 1)], new[] { Hear(), Hear() });
        await Eventually.Until("the leader is missed", () => HeardAt.Elapsed > 3 * _node.Options.ElectionTimeout);

        var asking = new RaftMessage(RaftRequest.PreVote, Term: 1, itsLastEntry, IndexTerm: 1, Committed: 0);
        _leader.Send([.. Frame(asking), .. Frame(asking with { Kind = RaftRequest.Vote, Term = 2 })]);

        Assert.Equal(mayStand, Hear().Outcome is RaftOutcome.Accepted);
        Assert.True(_leader.TryRead(out var vote));
        Assert.Equal(new(RaftOutcome.Refused, Term: 3, Index: 0), RaftAnswer.Read(vote.Span));
    }

    /// <summary>Gives the moment at which it began.</summary>
    private async Task<Timestamp> Silence()
    {
        var since = default(Timestamp);
        await Eventually.Until("the library has heard nothing for a while", () => (since = HeardAt).ElapsedMilliseconds > 100);
        return since;
    }

    private static byte[] Append(long term, long after, long afterTerm, long committed = 0)
        => Frame(new(RaftRequest.Append, term, after, afterTerm, committed), Codec.Entries.Of(new Moment(1)));

    private static byte[] Frame(in RaftMessage message, byte[]? entry = null)
    {
        var frame = new System.Buffers.ArrayBufferWriter<byte>();
        message.Begin(frame);
        if (entry is not null)
            RaftMessage.Add(frame, message.Term, entry);
        return RaftMessage.End(frame).ToArray();
    }

    private (RaftOutcome Outcome, long Last) Hear()
    {
        while (true)
        {
            Assert.True(_leader.TryRead(out var frame));
            var answer = RaftAnswer.Read(frame.Span);
            if (answer.Outcome is not RaftOutcome.Wait)
                return (answer.Outcome, answer.Index);
        }
    }
}
