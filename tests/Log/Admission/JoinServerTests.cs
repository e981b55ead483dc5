using AdvoCache.Core;
using AdvoCache.Log;
using AdvoCache.Tests.Log.Linking;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Admission;

public sealed class JoinServerTests
{
    /// <summary>The leader sends while it syncs. The answer of the node's former self then commits the entry as soon as the sync is over, also if that self was shut out meanwhile.</summary>
    [Fact]
    public async Task The_state_for_a_node_that_joins_has_the_entries_that_the_leader_still_syncs()
    {
        await using var leader = await OneOfThree.OpenAsync(onDisk: true);
        var (link, joining) = await LinkPair.OpenAsync();
        using var folder = new ScratchFolder();
        var term = leader.Lead();
        leader.HoldSyncs();
        var entry = leader.Append();
        Assert.False(leader.Log.TryCommitInTerm(term.Term, entry));

        var lettingIn = ServerOf(leader, term, folder.Path).LetInAsync(link, "n2", term, default);
        leader.LetSync();

        Assert.Equal(entry, (await StateTransfer.ReceiveHeadingAsync(joining, default)).Entry);
        await StateTransfer.ReceiveAsync(joining, Stream.Null, default);
        await joining.SendAsync(new[] { (byte)LinkMessage.Done }, default);
        await lettingIn;
        link.Dispose();
        joining.Dispose();
    }

    /// <summary>Of n1 and n2, so that no third has to confirm the change, which succeeds at once.</summary>
    private static JoinServer ServerOf(OneOfThree leader, LeaderTerm term, string directory)
    {
        var members = MemberDirectory.Open(leader.Options with { Members = [.. leader.Options.Members.Take(2)], DataDirectory = directory });
        var changes = new MembershipChanges(
            members, () => term, static _ => Task.FromResult<Reply?>(new(Refusal.None, new(1))), static _ => Task.FromResult(true), TimeProvider.System, TimeSpan.FromSeconds(1));
        return new(members, leader.Peers, leader.Log, leader.Store, new(static _ => null, static _ => false, static () => 0, Quiet.Logger), changes, static () => true, Quiet.Logger);
    }
}
