using AdvoCache.Log;
using AdvoCache.Tests.Log.Polling;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Raft;

/// <summary>A leader's talk with one member, which these tests play, over a real socket.</summary>
public abstract class RaftSessionTests(int loops) : IAsyncLifetime
{
    private OneOfThree _node = null!;
    private RaftMember _known = null!;
    private PlayedMember _member = null!;

    private RaftSession Session => _member.Session;

    private DurableLog Log => _node.Log;

    public async Task InitializeAsync()
    {
        _node = await OneOfThree.OpenAsync(loops);
        _known = new(_node.Raft, Log, new(_node.Peers, Quiet.Logger), "n2", isRemote: true, _node.Options.ElectionTimeout);
        _member = new(_known);
    }

    public async Task DisposeAsync()
    {
        _member.Dispose();
        await _node.DisposeAsync();
    }

    /// <summary>What was sent before the read began may have been answered before another leader took over.</summary>
    [Fact]
    public async Task A_read_is_confirmed_by_the_answer_to_a_message_that_was_sent_after_it_began()
    {
        await _member.FollowAsync();
        Propose();
        Assert.True(Session.TryPush(0));
        var before = _member.Take();
        var read = new ReadRound(others: 2, needed: 1);
        Assert.True(Session.TryConfirm(0, read));
        _member.Answer(before);
        var after = _member.Take();
        Assert.False(read.Done.IsCompleted);
        _member.Answer(after);
        await read.Done.WaitAsync(TimeSpan.FromSeconds(30));
    }

    /// <summary>An entry that waited for the answer to the one before would take two round trips.</summary>
    [Fact]
    public async Task A_member_far_away_is_sent_each_entry_at_once_while_it_has_few_to_answer()
    {
        await FollowFromFarAwayAsync();
        Assert.False(Session.IsNear);

        var proposed = RaftSession.MaxInFlight + 3;
        for (var i = 0; i < proposed; i++)
        {
            Propose();
            Assert.True(Session.TryPush(0));
        }
        for (var index = 1; index <= RaftSession.MaxInFlight; index++)
            Assert.Equal(index, _member.Take());
        _member.Answer(last: 1);
        Assert.Equal(proposed, _member.Take());
    }

    /// <summary>The next entry would be told of too late: it is under way already.</summary>
    [Fact]
    public async Task A_member_far_away_hears_of_a_commit_that_its_clients_wait_for_beside_the_next_entry()
    {
        await FollowFromFarAwayAsync();
        for (var i = 0; i < 2; i++)
        {
            Propose();
            Assert.True(Session.TryPush(0, awaited: 1));
            _ = _member.Take();
        }
        Assert.True(Log.TryCommitInTerm(term: 0, 1));
        _member.Answer(last: 1);

        var news = await _member.NextMessageAsync();
        Assert.Equal((RaftRequest.Tell, 1), (news.Kind, (int)news.Committed));
    }

    [Fact]
    public async Task A_member_hears_at_once_of_a_commit_that_its_reads_wait_for()
    {
        await FollowFromFarAwayAsync();
        for (var i = 0; i < 2; i++)
        {
            Propose();
            Assert.True(Session.TryPush(0));
            _ = _member.Take();
        }
        await Log.CommitAsync(1, CancellationToken.None);

        Session.TellReaders(term: 0, index: 1);

        var news = await _member.NextMessageAsync();
        Assert.Equal((RaftRequest.Tell, 1L), (news.Kind, news.Committed));
    }

    /// <summary>One whose disk hangs says for ever that the leader is to wait.</summary>
    [Fact]
    public async Task Reads_that_others_have_confirmed_are_not_kept_for_a_member_that_answers_nothing()
    {
        await FollowFromFarAwayAsync();
        var reads = Enumerable.Range(0, 1_000).Select(_ => ConfirmedByAnother()).ToList();

        GC.Collect();

        Assert.InRange(reads.Count(static read => read.IsAlive), 0, RaftSession.MaxInFlight + 1);

        WeakReference ConfirmedByAnother()
        {
            var read = new ReadRound(others: 2, needed: 1);
            Assert.True(Session.TryConfirm(0, read));
            read.Hear();
            return new(read);
        }
    }

    [Fact]
    public async Task A_member_is_near_once_it_follows()
    {
        Assert.False(Session.IsNear);
        await _member.FollowAsync();
        Assert.True(Session.IsNear);
    }

    /// <summary>With no entry behind it, a member would hear of a commit only with the next heartbeat.</summary>
    [Fact]
    public async Task A_member_hears_of_a_commit_also_when_nothing_follows()
    {
        await _member.FollowAsync();
        for (var index = 1; index <= 20; index++)
        {
            Propose();
            Assert.True(Session.TryPush(0));
            _member.Answer(_member.Take());
            if (Log.TryCommitInTerm(term: 0, index))
                Log.Apply();
            await Log.WaitForApplyAsync(index, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.ContinueOnCapturedContext);
            Session.Tell(0);

            var news = await _member.NextMessageAsync();
            Assert.Equal((RaftRequest.Tell, index), (news.Kind, (int)news.Committed));
        }
    }

    [Fact]
    public async Task Reads_and_writes_from_many_threads_are_all_answered()
    {
        await _member.FollowAsync();
        var answering = Task.Run(() =>
        {
            while (_member.TryTake(out var last))
                _member.Answer(last);
        });
        await Task.WhenAll(Enumerable.Range(0, 4).Select(thread => Task.Run(async () =>
        {
            for (var i = 0; i < 2_000; i++)
            {
                var read = new ReadRound(others: 2, needed: 1);
                if (thread == 0)
                {
                    Propose();
                    Assert.True(Session.TryPush(0));
                    continue;
                }
                Assert.True(Session.TryConfirm(0, read));
                await read.Done.WaitAsync(TimeSpan.FromSeconds(30));
            }
        })));
        await Eventually.Until("all entries are there", () => Session.Matched(0) == Log.LastEntryIndex);
        Session.Dispose();
        await answering;
    }

    [Fact]
    public async Task When_the_connection_ends_nobody_waits_for_an_answer()
    {
        await _member.FollowAsync();
        var asked = Session.AskAsync(new(RaftRequest.Vote, Term: 1, Index: 0, IndexTerm: 0, Committed: 0));
        var read = new ReadRound(others: 1, needed: 1);
        Assert.True(Session.TryConfirm(0, read));
        _member.Leave();
        await Assert.ThrowsAsync<IOException>(() => asked.WaitAsync(TimeSpan.FromSeconds(30)));
        await Assert.ThrowsAsync<RouteClosedException>(() => read.Done.WaitAsync(TimeSpan.FromSeconds(30)));
        Assert.False(Session.TryPush(0));
    }

    [Fact]
    public async Task When_this_side_closes_nobody_waits_for_an_answer()
    {
        var asked = Session.AskAsync(new(RaftRequest.Vote, Term: 1, Index: 0, IndexTerm: 0, Committed: 0));
        Session.Dispose();
        await Assert.ThrowsAsync<IOException>(() => asked.WaitAsync(TimeSpan.FromSeconds(30)));
    }

    [Fact]
    public async Task A_heartbeat_is_heard_while_a_client_holds_up_the_loop()
    {
        using var held = await HeldLoop.HoldAsync(_node.Options.Loops);
        var asked = _member.Ask(RaftRequest.Append);
        _member.Answer(_member.Take());
        Assert.True((await _known.HearAsync(Session, asked, CancellationToken.None)).IsAccepted);
    }

    /// <summary>Its clients would hear of a change only when the leader has told all its own.</summary>
    [Fact]
    public async Task The_slower_member_hears_of_the_last_commit_before_it_has_answered()
    {
        await _member.FollowAsync();
        Propose();
        Assert.True(Session.TryPush(0, awaited: 1));
        _ = _member.Take();
        await Log.CommitAsync(1, CancellationToken.None);
        Session.MaySleep();

        var news = await _member.NextMessageAsync();
        Assert.Equal((RaftRequest.Tell, 1L), (news.Kind, news.Committed));
    }

    /// <summary>A member whose log differs is met where the two still agree.</summary>
    [Fact]
    public async Task A_member_that_refuses_does_not_follow()
    {
        Propose();
        var asked = Session.AskAsync(new(RaftRequest.Append, Term: 0, Index: 1, IndexTerm: 0, Committed: 0));
        _ = _member.Take();
        _member.Answer(last: 0, RaftOutcome.Refused);
        Assert.Equal(RaftOutcome.Refused, (await asked).Outcome);
        Assert.False(Session.TryPush(0));
    }

    private Task FollowFromFarAwayAsync()
    {
        _member.Dispose();
        _member = new(_known, isFar: true);
        return _member.FollowAsync();
    }

    private void Propose() => _node.Append();
}

public sealed class RaftSessionOnThreadTests() : RaftSessionTests(loops: 0);

public sealed class RaftSessionOnLoopTests() : RaftSessionTests(loops: 1);
