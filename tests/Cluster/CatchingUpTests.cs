using AdvoCache.Tests.Cluster.Lab;
using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster;

/// <summary>While the state is on its way to a node, clients write enough for two more snapshots.</summary>
public sealed class CatchingUpTests(ITestOutputHelper output)
{
    private const int Keys = 16;
    private static readonly string Value = new('v', 1_000_000);
    private static readonly LinkQuality StateIn16Seconds = new() { KilobitsPerSecond = 8_000 };
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    [LabFact]
    public Task A_node_that_is_far_behind_needs_the_state_only_once() => NeedsTheStateOnce(isWiped: false);

    [LabFact]
    public Task A_node_without_a_log_needs_the_state_only_once() => NeedsTheStateOnce(isWiped: true);

    private async Task NeedsTheStateOnce(bool isWiped)
    {
        // Another leader would not have kept the log.
        var variables = NodeSettings.With(("ADVO_SNAPSHOT_LOG_BYTES", "1048576"), ("ADVO_ELECTION_TIMEOUT_MS", "2000"));
        await using var lab = await LabCluster.Start(new() { BadLinks = true, Variables = variables });
        var network = (UserSwitch)lab.Fabric;
        var leader = await lab.Cluster.WaitForLeader();
        var other = lab.Nodes.First(node => node != leader);
        await using var writer = await lab.Open(leader);
        other.Kill();
        if (isWiped)
            Directory.Delete(other.DataDirectory, recursive: true);
        var written = 0;
        await Eventually.Until("the log begins behind a snapshot of all keys", async () =>
        {
            await Write();
            return new DirectoryInfo(Path.Combine(leader.DataDirectory, "snapshots")).GetFiles() is [{ Extension: ".snapshot" } only] && only.Length > Keys * Value.Length;
        }, Limit);

        network.Degrade(lab.HostOf(other), StateIn16Seconds);
        other.Start();
        await Eventually.Until("the state is on its way", () => Transfers() > 0, Limit);
        for (var i = 0; i < Keys * 5 / 2; i++)
            await Write();
        network.Degrade(new());

        await lab.Cluster.WaitUntilCaughtUp(other, Limit);
        output.WriteLine(lab.Cluster.Output);
        Assert.Equal(1, Transfers());
        await lab.Cluster.WaitForEqualDigests();

        Task Write() => writer.Set($"k{written++ % Keys}", Value);

        int Transfers() => leader.WholeOutput.AsSpan().Count("it is sent the");
    }
}
