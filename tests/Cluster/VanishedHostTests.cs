using System.Diagnostics;
using AdvoCache.Tests.Cluster.Lab;
using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster;

/// <summary>As containers end: the process first, and with it its host. Whoever asks the dead node for its vote hears nothing, not even a refusal.</summary>
public sealed class VanishedHostTests(ITestOutputHelper output)
{
    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [LabFact]
    public async Task A_leader_that_is_gone_with_its_host_is_replaced_at_once()
    {
        await using var lab = await LabCluster.Start(new()
        {
            Variables = NodeSettings.With(
                ("ADVO_ELECTION_TIMEOUT_MS", $"{ElectionTimeout.TotalMilliseconds}"), ("ADVO_REQUEST_TIMEOUT_MS", $"{Patience.TotalMilliseconds}")),
        });
        var leader = await lab.Cluster.WaitForLeader();
        var others = lab.Nodes.Remove(leader);
        await using var client = await lab.Open(others[0]);
        Assert.True((await client.Set("k", "before")).Succeeded());

        var began = Stopwatch.GetTimestamp();
        leader.Kill();
        lab.CutOff(lab.HostOf(leader));
        var next = await client.Ask(new { action = "set", key = "k", value = "after" }, Patience);
        var took = Stopwatch.GetElapsedTime(began);

        output.WriteLine($"next write after {took.TotalMilliseconds:F0} ms\n{lab.Cluster.Output}");
        Assert.True(next.Succeeded(), next.ToString());
        Assert.InRange(took, TimeSpan.Zero, ElectionTimeout);
    }
}
