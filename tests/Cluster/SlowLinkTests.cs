using AdvoCache.Tests.Cluster.Lab;
using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster;

/// <summary>What takes seconds to get from node to node gets there all the same: nobody takes the other end for dead meanwhile.</summary>
public sealed class SlowLinkTests(ITestOutputHelper output)
{
    private const int Keys = 64;
    private static readonly string Value = new('v', 1_000_000);

    /// <summary>Longer than a link waits for a pong.</summary>
    private static readonly LinkQuality StateIn13Seconds = new() { KilobitsPerSecond = 40_000 };

    private static readonly LinkQuality LargeValueIn4Seconds = new() { KilobitsPerSecond = 8_000 };
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    [LabFact]
    public Task A_node_that_is_far_behind_gets_the_state() => GetsTheState(isWiped: false);

    [LabFact]
    public Task A_node_without_a_log_gets_the_state() => GetsTheState(isWiped: true);

    [LabFact]
    public async Task A_large_value_gets_to_the_leader_and_from_it()
    {
        var patient = NodeSettings.With(("ADVO_REQUEST_TIMEOUT_MS", "60000"), ("ADVO_ISOLATION_MS", "30000"));
        await using var lab = await LabCluster.Start(new() { BadLinks = true, Variables = patient });
        var leader = await lab.Cluster.WaitForLeader();
        await using var writer = await lab.Open(lab.Nodes.First(node => node != leader));

        Degrade(lab, LargeValueIn4Seconds);

        var reply = await writer.Ask(new { action = "set", key = "k", value = new string('v', 4_000_000) }, Limit);
        output.WriteLine(lab.Cluster.Output);
        Assert.True(reply.Succeeded(), reply.ToString());
    }

    [LabFact]
    public async Task A_follower_that_was_away_is_taken_back_while_the_other_catches_up()
    {
        await using var lab = await LabCluster.Start(new() { BadLinks = true });
        var leader = await lab.Cluster.WaitForLeader();
        var followers = lab.Nodes.Remove(leader);
        var (slow, away) = (followers[0], followers[1]);
        await using var writer = await lab.Open(leader);
        ((UserSwitch)lab.Fabric).Degrade(lab.HostOf(slow), LargeValueIn4Seconds);
        await writer.Pipeline(400, _ => new { action = "set", key = "k", value = Value[..100_000] }, (_, reply) => Assert.True(reply.Succeeded(), reply.ToString()));
        var written = (await leader.Status())!.Applied;

        away.Kill();
        await writer.Send(new { action = "set", key = "k", value = "unsure" });
        await away.Restart(Limit);

        await using var client = await lab.Open(away);
        Assert.True((await client.Set("k", 1)).Succeeded());
        Assert.InRange((await slow.Status())!.Applied, 0, written - 100);
    }

    private async Task GetsTheState(bool isWiped)
    {
        await using var lab = await LabCluster.Start(new() { BadLinks = true, Variables = NodeSettings.With(("ADVO_SNAPSHOT_LOG_BYTES", "1048576")) });
        var leader = await lab.Cluster.WaitForLeader();
        var other = lab.Nodes.First(node => node != leader);
        await using var writer = await lab.Open(leader);
        other.Kill();
        await writer.Pipeline(Keys, i => new { action = "set", key = $"k{i}", value = Value }, (_, reply) => Assert.True(reply.Succeeded(), reply.ToString()));
        if (isWiped)
            Directory.Delete(other.DataDirectory, recursive: true);

        Degrade(lab, StateIn13Seconds);
        await other.Restart(Limit);

        await lab.Cluster.WaitUntilCaughtUp(other, Limit);
        output.WriteLine(lab.Cluster.Output);
        await other.WaitForOutput("Installed the leader's snapshot");
    }

    private static void Degrade(LabCluster lab, LinkQuality quality) => ((UserSwitch)lab.Fabric).Degrade(quality);
}
