using System.Buffers;
using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Raft;

/// <summary>What a leader lets a follower commit before it knows of a majority itself, and what that means for its reads (docs/adr/0055).</summary>
public sealed class FollowerCommitTests
{
    [Theory]
    [InlineData(3, true, 1)]
    [InlineData(3, false, 0)]
    [InlineData(2, true, 0)]
    public async Task A_voter_among_three_gets_an_entry_with_its_commit_and_nobody_else_does(int voters, bool isVoter, long committed)
    {
        await using var leader = await OneOfThree.OpenAsync();
        await leader.Raft.SetVotersAsync(voters == 3 ? leader.Members.Table : leader.Members.Table.Without("n3"));
        using var stranger = new RaftMember(leader.Raft, leader.Log, new(leader.Peers, Quiet.Logger), "n4", isRemote: true, leader.Options.ElectionTimeout);
        var (near, far) = ConnectedPair.Open();
        using var follower = far;
        using var session = new RaftSession(leader.Raft, leader.Log, isVoter ? leader.Raft.Others[0] : stranger, near);
        await leader.AppendSyncedAsync();

        _ = session.AskAsync(new(RaftRequest.Append, Term: 0, Index: 0, IndexTerm: 0, Committed: 0));

        Assert.True(follower.TryRead(out var frame));
        Assert.Equal(committed, RaftMessage.Read(frame.Span).Committed);
        Assert.Equal(0, leader.Log.LastCommittedEntryIndex);
    }

    /// <summary>Two may have it, and another leader still replace it (Raft, figure 8).</summary>
    [Fact]
    public async Task An_entry_of_an_earlier_term_is_committed_only_by_a_message_that_reaches_one_of_this()
    {
        await using var leader = await OneOfThree.OpenAsync();
        await leader.AppendSyncedAsync();
        await leader.Log.Promises.UpdateTermAsync(2, resetLastVote: true);
        Assert.Equal((1, 0), Send(leader.Log));

        await leader.AppendSyncedAsync();

        Assert.Equal((1, 0), Send(leader.Log, maxBytes: RaftConnection.LengthBytes + RaftMessage.HeaderBytes + 1));
        Assert.Equal((2, 2), Send(leader.Log));
    }

    /// <summary>Or reads would have to wait for the followers' syncs (docs/adr/0072).</summary>
    [Fact]
    public async Task A_leader_on_a_disk_lets_nobody_commit_before_it_and_reads_wait_for_no_more()
    {
        await using var leader = await OneOfThree.OpenAsync(onDisk: true);
        await leader.AppendSyncedAsync();
        await leader.AppendSyncedAsync();
        leader.HoldSyncs();
        leader.Append();
        await leader.Log.CommitAsync(1, CancellationToken.None);

        Assert.Equal((3, 1), Send(leader.Log));
        Assert.Equal(1, await leader.Lead().ConfirmReadAsync(CancellationToken.None));
    }

    [Fact]
    public async Task Once_a_commit_takes_too_long_reads_wait_for_it_but_a_pause_before_its_entry_does_not_count()
    {
        await using var leader = await OneOfThree.OpenAsync(onDisk: true);
        await leader.AppendSyncedAsync();
        await leader.Log.CommitAsync(1, CancellationToken.None);
        var patience = TimeSpan.FromMilliseconds(100);
        await Eventually.Until("there was a pause", () => leader.Log.WaitsForCommit > patience);

        var before = Environment.TickCount64;
        await leader.AppendSyncedAsync();
        Assert.InRange(leader.Log.WaitsForCommit.TotalMilliseconds, 0, Environment.TickCount64 - before);

        await Eventually.Until("it takes too long", () => leader.Log.WaitsForCommit > patience);
        await leader.AppendSyncedAsync();
        Assert.Equal(3, await leader.Lead(patience).ConfirmReadAsync(CancellationToken.None));

        before = Environment.TickCount64;
        await leader.Log.CommitAsync(2, CancellationToken.None);
        Assert.InRange(leader.Log.WaitsForCommit.TotalMilliseconds, 0, Environment.TickCount64 - before);
    }

    [Fact]
    public async Task While_it_syncs_a_follower_commits_what_it_has_of_the_leaders_entries_on_its_disk()
    {
        await using var follower = await OneOfThree.OpenAsync(onDisk: true);
        await follower.AppendSyncedAsync();
        await follower.AppendSyncedAsync();
        follower.HoldSyncs();
        follower.Append();

        follower.Log.CommitBesideSync(term: 1, index: 2);
        await Eventually.Until("the first is applied", () =>
        {
            follower.Log.CommitBesideSync(term: 0, index: 1);
            return follower.Log.LastAppliedEntryIndex > 0;
        });

        Assert.Equal(1, follower.Log.LastCommittedEntryIndex);
    }

    /// <summary>With no others, the leadership is confirmed at once and without a commit: as by a follower that is behind.</summary>
    [Fact]
    public async Task A_read_has_to_see_what_a_follower_may_have_acknowledged_while_the_leadership_lasts()
    {
        await using var leader = await OneOfThree.OpenAsync();
        using var leadership = new CancellationTokenSource();
        await leader.AppendSyncedAsync();
        IReadRoute route = leader.Lead(leadership: leadership.Token);

        Assert.Equal(1, await route.ConfirmReadAsync(CancellationToken.None));
        Assert.Equal(leadership.Token, route.Closed);
    }

    private static (long Last, long Committed) Send(DurableLog log, int maxBytes = int.MaxValue)
    {
        var frame = new ArrayBufferWriter<byte>();
        Assert.True(log.TryWriteMessage(frame, RaftRequest.Append, log.Promises.Term, after: 0, maxBytes, completesMajority: true, out var last, out _));
        return (last, RaftMessage.Read(frame.WrittenSpan[RaftConnection.LengthBytes..]).Committed);
    }
}
