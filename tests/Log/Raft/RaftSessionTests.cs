using AdvoCache.Log;
using AdvoCache.Tests.Log.Polling;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Raft;

/// <summary>A leader's talk with one member, which these tests play, over a real socket.</summary>
public abstract class RaftSessionTests(int loops) : IAsyncLifetime
{
    private OneOfThree _node = null!;
    private RaftMember _known = null!;
    private RaftSession _session = null!;
    private RaftConnection _member = null!;

    private DurableLog Log => _node.Log;

    public async Task InitializeAsync()
    {
        _node = await OneOfThree.OpenAsync(loops);
        Connect(farAway: TimeSpan.MaxValue);
    }

    public async Task DisposeAsync()
    {
        _session.Dispose();
        _member.Dispose();
        await _node.DisposeAsync();
    }

    /// <summary>What was sent before the read began may have been answered before another leader took over.</summary>
    [Fact]
    public async Task A_read_is_confirmed_by_the_answer_to_a_message_that_was_sent_after_it_began()
    {
        await FollowAsync(term: 0);
        Propose();
        Assert.True(_session.TryPush(0));
        var before = Take();
        var read = new ReadRound(others: 2, needed: 1);
        Assert.True(_session.TryConfirm(0, read));
        Answer(before);
        var after = Take();
        Assert.False(read.Done.IsCompleted);
        Answer(after);
        await read.Done.WaitAsync(TimeSpan.FromSeconds(30));
    }

    /// <summary>An entry that waited for the answer to the one before would take two round trips.</summary>
    [Fact]
    public async Task A_member_far_away_is_sent_each_entry_at_once_while_it_has_few_to_answer()
    {
        await FollowFromFarAwayAsync(term: 0);
        Assert.False(_session.IsNear);

        var proposed = RaftSession.MaxInFlight + 3;
        for (var i = 0; i < proposed; i++)
        {
            Propose();
            Assert.True(_session.TryPush(0));
        }
        for (var index = 1; index <= RaftSession.MaxInFlight; index++)
            Assert.Equal(index, Take());
        Answer(last: 1);
        Assert.Equal(proposed, Take());
    }

    /// <summary>The next entry would be told of too late: it is under way already.</summary>
    [Fact]
    public async Task A_member_far_away_hears_of_a_commit_that_its_clients_wait_for_beside_the_next_entry()
    {
        await FollowFromFarAwayAsync(term: 0);
        for (var i = 0; i < 2; i++)
        {
            Propose();
            Assert.True(_session.TryPush(0, awaited: 1));
            _ = Take();
        }
        Assert.True(Log.TryCommitInTerm(term: 0, 1));
        Answer(last: 1);

        Assert.True(_member.TryRead(out var news));
        Assert.Equal((RaftRequest.Tell, 1), (RaftMessage.Read(news.Span).Kind, (int)RaftMessage.Read(news.Span).Committed));
    }

    [Fact]
    public async Task A_member_hears_at_once_of_a_commit_that_its_reads_wait_for()
    {
        await FollowFromFarAwayAsync(term: 0);
        for (var i = 0; i < 2; i++)
        {
            Propose();
            Assert.True(_session.TryPush(0));
            _ = Take();
        }
        await Log.CommitAsync(1, CancellationToken.None);

        _session.TellReaders(term: 0, index: 1);

        var news = await NextMessageAsync();
        Assert.Equal((RaftRequest.Tell, 1L), (news.Kind, news.Committed));
    }

    /// <summary>One whose disk hangs says for ever that the leader is to wait.</summary>
    [Fact]
    public async Task Reads_that_others_have_confirmed_are_not_kept_for_a_member_that_answers_nothing()
    {
        await FollowFromFarAwayAsync(term: 0);
        var reads = Enumerable.Range(0, 1_000).Select(_ => ConfirmedByAnother()).ToList();

        GC.Collect();

        Assert.InRange(reads.Count(static read => read.IsAlive), 0, RaftSession.MaxInFlight + 1);

        WeakReference ConfirmedByAnother()
        {
            var read = new ReadRound(others: 2, needed: 1);
            Assert.True(_session.TryConfirm(0, read));
            read.Hear();
            return new(read);
        }
    }

    [Fact]
    public async Task A_member_is_near_once_it_follows()
    {
        Assert.False(_session.IsNear);
        await FollowAsync(term: 0);
        Assert.True(_session.IsNear);
    }

    /// <summary>With no entry behind it, a member would hear of a commit only with the next heartbeat.</summary>
    [Fact]
    public async Task A_member_hears_of_a_commit_also_when_nothing_follows()
    {
        await FollowAsync(term: 0);
        for (var index = 1; index <= 20; index++)
        {
            Propose();
            Assert.True(_session.TryPush(0));
            Answer(Take());
            if (Log.TryCommitInTerm(term: 0, index))
                Log.Apply();
            await Log.WaitForApplyAsync(index, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.ContinueOnCapturedContext);
            _session.Tell(0);

            Assert.True(_member.TryRead(out var news));
            Assert.Equal((RaftRequest.Tell, index), (RaftMessage.Read(news.Span).Kind, (int)RaftMessage.Read(news.Span).Committed));
        }
    }

    [Fact]
    public async Task Reads_and_writes_from_many_threads_are_all_answered()
    {
        await FollowAsync(term: 0);
        var answering = Task.Run(() =>
        {
            while (TryTake(out var last))
                Answer(last);
        });
        await Task.WhenAll(Enumerable.Range(0, 4).Select(thread => Task.Run(async () =>
        {
            for (var i = 0; i < 2_000; i++)
            {
                var read = new ReadRound(others: 2, needed: 1);
                if (thread == 0)
                {
                    Propose();
                    Assert.True(_session.TryPush(0));
                    continue;
                }
                Assert.True(_session.TryConfirm(0, read));
                await read.Done.WaitAsync(TimeSpan.FromSeconds(30));
            }
        })));
        await Eventually.Until("all entries are there", () => _session.Matched(0) == Log.LastEntryIndex);
        _session.Dispose();
        await answering;
    }

    [Fact]
    public async Task When_the_connection_ends_nobody_waits_for_an_answer()
    {
        await FollowAsync(term: 0);
        var asked = _session.AskAsync(new(RaftRequest.Vote, Term: 1, Index: 0, IndexTerm: 0, Committed: 0));
        var read = new ReadRound(others: 1, needed: 1);
        Assert.True(_session.TryConfirm(0, read));
        _member.Dispose();
        await Assert.ThrowsAsync<IOException>(() => asked.WaitAsync(TimeSpan.FromSeconds(30)));
        await Assert.ThrowsAsync<RouteClosedException>(() => read.Done.WaitAsync(TimeSpan.FromSeconds(30)));
        Assert.False(_session.TryPush(0));
    }

    [Fact]
    public async Task When_this_side_closes_nobody_waits_for_an_answer()
    {
        var asked = _session.AskAsync(new(RaftRequest.Vote, Term: 1, Index: 0, IndexTerm: 0, Committed: 0));
        _session.Dispose();
        await Assert.ThrowsAsync<IOException>(() => asked.WaitAsync(TimeSpan.FromSeconds(30)));
    }

    [Fact]
    public async Task A_heartbeat_is_heard_while_a_client_holds_up_the_loop()
    {
        using var held = await HeldLoop.HoldAsync(_node.Options.Loops);
        var asked = _session.AskAsync(new(RaftRequest.Append, Term: 0, Index: 0, IndexTerm: 0, Committed: 0));
        Answer(Take());
        Assert.True((await _known.HearAsync(_session, asked, CancellationToken.None)).IsAccepted);
    }

    /// <summary>Its clients would hear of a change only when the leader has told all its own.</summary>
    [Fact]
    public async Task The_slower_member_hears_of_the_last_commit_before_it_has_answered()
    {
        await FollowAsync(term: 0);
        Propose();
        Assert.True(_session.TryPush(0, awaited: 1));
        _ = Take();
        await Log.CommitAsync(1, CancellationToken.None);
        _session.MaySleep();

        var news = await NextMessageAsync();
        Assert.Equal((RaftRequest.Tell, 1L), (news.Kind, news.Committed));
    }

    /// <summary>A member whose log differs is met where the two still agree.</summary>
    [Fact]
    public async Task A_member_that_refuses_does_not_follow()
    {
        Propose();
        var asked = _session.AskAsync(new(RaftRequest.Append, Term: 0, Index: 1, IndexTerm: 0, Committed: 0));
        _ = Take();
        Answer(last: 0, RaftOutcome.Refused);
        Assert.Equal(RaftOutcome.Refused, (await asked).Outcome);
        Assert.False(_session.TryPush(0));
    }

    private void Connect(TimeSpan farAway)
    {
        (var leader, _member) = ConnectedPair.Open();
        var dialer = new RaftDialer(_node.Peers, Quiet.Logger);
        _known = new(_node.Raft, Log, dialer, "n2", isRemote: true, _node.Options.ElectionTimeout);
        _session = new(_node.Raft, Log, _known, leader, farAway);
    }

    private async Task FollowFromFarAwayAsync(long term)
    {
        _session.Dispose();
        _member.Dispose();
        Connect(farAway: TimeSpan.Zero);
        await FollowAsync(term);
    }

    private async Task FollowAsync(long term)
    {
        var asked = _session.AskAsync(new(RaftRequest.Append, term, Index: 0, IndexTerm: 0, Committed: 0));
        Answer(Take());
        await asked;
    }

    private void Propose() => _node.Append();

    private Task<RaftMessage> NextMessageAsync()
        => Task.Run(() => _member.TryRead(out var frame) ? RaftMessage.Read(frame.Span) : default).WaitAsync(TimeSpan.FromSeconds(30));

    /// <summary>Takes a message as the member; gives the last entry that it then has.</summary>
    private long Take()
    {
        Assert.True(TryTake(out var last));
        return last;
    }

    private bool TryTake(out long last)
    {
        last = 0;
        if (!_member.TryRead(out var frame))
            return false;
        last = RaftMessage.Read(frame.Span).Index;
        var entries = frame.Span[RaftMessage.HeaderBytes..];
        while (RaftMessage.TryTakeEntry(ref entries, out _, out _))
            last++;
        return true;
    }

    private void Answer(long last, RaftOutcome outcome = RaftOutcome.Accepted)
    {
        Span<byte> answer = stackalloc byte[RaftAnswer.Bytes];
        new RaftAnswer(outcome, Term: 0, last).Write(answer);
        _member.Send(answer);
    }
}

public sealed class RaftSessionOnThreadTests() : RaftSessionTests(loops: 0);

public sealed class RaftSessionOnLoopTests() : RaftSessionTests(loops: 1);
