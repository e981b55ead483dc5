using AdvoCache.Log;
using AdvoCache.Tests.Cluster.Lab;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Cluster;

/// <summary>A node that has stood for election in vain is in a later term than the leader, whom it refuses. The others do not vote for it while they hear that leader.</summary>
public sealed class LaterTermTests
{
    [LabFact]
    public async Task A_node_in_a_later_term_serves_again_though_its_refusals_come_behind_the_majority()
    {
        await using var lab = await LabCluster.Start(new() { BadLinks = true });
        var leader = await lab.Cluster.WaitForLeader();
        var loser = lab.Nodes.First(node => node != leader);
        loser.Kill();
        await StandInVain(loser);
        ((UserSwitch)lab.Fabric).Degrade(lab.HostOf(loser), new() { DelayMs = 50 });

        await loser.Restart();

        await using var client = await lab.Open(loser);
        Assert.True((await client.Set("k", 1)).Succeeded());
    }

    private static async Task StandInVain(NodeProcess stopped)
    {
        using var promises = new TermFile(Path.Combine(stopped.DataDirectory, DurableLog.Folder), failed: static _ => { });
        await promises.IncrementTermAsync(RaftNode.IdOf(stopped.Name));
    }
}
