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
        leader.Raft.SetVoters(voters == 3 ? leader.Members.Table : leader.Members.Table.Without("n3"));
        await Eventually.Until("there are others", () => leader.Raft.Others.Length == voters - 1);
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

    /// <summary>The leader sends while it syncs. After a power cut the follower would be alone with what it has acknowledged.</summary>
    [Fact]
    public async Task What_is_not_on_the_leaders_disk_yet_is_not_committed()
    {
        await using var leader = await OneOfThree.OpenAsync(within: AppContext.BaseDirectory);
        for (var i = 0; i < 100; i++)
        {
            leader.Append();
            Assert.InRange(Send(leader.Log).Committed, 0, leader.Log.LastSyncedEntryIndex);
        }
    }

    /// <summary>With no others, the leadership is confirmed at once and without a commit: as by a follower that is behind.</summary>
    [Fact]
    public async Task A_read_has_to_see_what_a_follower_may_have_acknowledged_while_the_leadership_lasts()
    {
        await using var leader = await OneOfThree.OpenAsync();
        using var leadership = new CancellationTokenSource();
        await leader.AppendSyncedAsync();
        IReadRoute route = leader.Lead(leadership.Token);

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
