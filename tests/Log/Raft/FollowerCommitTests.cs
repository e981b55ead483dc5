using System.Buffers;
using AdvoCache.Core;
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
        await AppendSyncedAsync(leader.Log);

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
        await AppendSyncedAsync(leader.Log);
        await leader.Log.Promises.UpdateTermAsync(2, resetLastVote: true);
        Assert.Equal((1, 0), Send(leader.Log));

        await AppendSyncedAsync(leader.Log);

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
            Append(leader.Log);
            Assert.InRange(Send(leader.Log).Committed, 0, leader.Log.LastSyncedEntryIndex);
        }
    }

    [Fact]
    public async Task A_read_waits_for_what_a_follower_may_have_acknowledged()
    {
        await using var leader = await OneOfThree.OpenAsync();
        await AppendSyncedAsync(leader.Log);

        var read = ReadAsync(leader, CancellationToken.None);

        Assert.False(read.IsCompleted);
        await leader.Log.CommitAsync(1, CancellationToken.None);
        Assert.Equal(1, await read.WaitAsync(Eventually.DefaultTimeout));
    }

    [Fact]
    public async Task A_read_does_not_wait_for_it_beyond_the_leadership()
    {
        await using var leader = await OneOfThree.OpenAsync();
        using var leadership = new CancellationTokenSource();
        await AppendSyncedAsync(leader.Log);
        var read = ReadAsync(leader, leadership.Token);

        await leadership.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => read.WaitAsync(Eventually.DefaultTimeout));
    }

    private static long Append(DurableLog log) => log.Append(log.Promises.Term, Codec.Entries.Of(new Moment(1)));

    private static async Task AppendSyncedAsync(DurableLog log)
    {
        var index = Append(log);
        await Eventually.Until("it is synced", () => log.LastSyncedEntryIndex == index);
    }

    private static (long Last, long Committed) Send(DurableLog log, int maxBytes = int.MaxValue)
    {
        var frame = new ArrayBufferWriter<byte>();
        Assert.True(log.TryWriteMessage(frame, RaftRequest.Append, log.Promises.Term, after: 0, maxBytes, completesMajority: true, out var last, out _));
        return (last, RaftMessage.Read(frame.WrittenSpan[RaftConnection.LengthBytes..]).Committed);
    }

    /// <summary>With no others, the leadership is confirmed at once and without a commit: as by a follower that is behind.</summary>
    private static Task<long> ReadAsync(OneOfThree leader, CancellationToken leadership)
    {
        var clock = new ClusterClock(TimeProvider.System);
        var proposer = new Proposer(leader.Log, leader.Raft.Replication, term: 0, leader.Submissions, new(), clock, static () => new(1), Quiet.Logger);
        return new LeaderTerm(leader.Log, leader.Raft.Replication, term: 0, firstEntry: 0, proposer, clock, new(), leadership).ConfirmReadAsync(CancellationToken.None);
    }
}
