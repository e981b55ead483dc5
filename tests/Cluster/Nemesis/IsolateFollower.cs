using AdvoCache.Tests.Cluster.Lab;

namespace AdvoCache.Tests.Cluster.Nemesis;

/// <summary>
/// A follower is cut off from the other nodes, and all clients still reach it. The others go on writing without a pause, so what it
/// holds is out of date at once. <see cref="Split"/> comes to this only by chance.
/// </summary>
internal sealed class IsolateFollower() : Fault("follower isolated")
{
    public override async Task Strike(Battle battle, Random dice)
    {
        var lab = battle.Lab;
        var follower = await battle.Follower(dice);
        LabHost[] cutOff = [lab.HostOf(follower)];
        LabHost[] others = [.. lab.NodeHosts.Except(cutOff)];
        await battle.During(this, follower.Name, () => lab.Fabric.Cut(Way.Between(cutOff, others)), dice.Between(2, 6), lab.Fabric.Heal);
    }
}
