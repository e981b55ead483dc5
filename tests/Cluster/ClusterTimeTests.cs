using System.Diagnostics;
using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster;

/// <summary>Cluster time, as seen in what an entry has left, when some nodes have run while others have not.</summary>
public sealed class ClusterTimeTests(ITestOutputHelper output) : ClusterTest(output)
{
    private const int TtlSeconds = 600;

    /// <summary>How far the clocks get apart. It is time itself that these tests wait for.</summary>
    private static readonly TimeSpan Gap = TimeSpan.FromSeconds(6);

    [Fact]
    public async Task A_node_whose_clock_ran_while_the_others_were_down_ends_nothing_early_when_it_returns()
    {
        var frozen = await Cluster.WaitForLeader();
        var others = Cluster.Nodes.Remove(frozen);
        await using var before = await Open(frozen);
        // It will find this due when it wakes, and order its end.
        await before.Ask(new { action = "set", key = "due", value = 1, ttl = 2 });
        frozen.Pause();
        Kill(others);
        await Task.Delay(Gap);
        await Start(others);
        var sinceSet = Stopwatch.StartNew();
        await using var client = await Set(others[0]);

        frozen.Resume();
        await Eventually.Until("it follows", async () => await frozen.Status() is { IsLeader: false, Ready: true }, NodeProcess.ReadyTimeout);

        foreach (var node in others.Insert(0, frozen))
            Assert.InRange(await Age(node), TimeSpan.MinValue, sinceSet.Elapsed);
    }

    [Fact]
    public async Task Time_stands_while_the_first_node_waits_for_the_others()
    {
        var first = await Cluster.WaitForLeader();
        var withMajority = Stopwatch.StartNew();
        await using var client = await Set(first);
        // A log notes what is committed with its next entry.
        await client.Set("next", 1);
        Kill(Cluster.Nodes);
        withMajority.Stop();

        first.Start();
        await Eventually.Until("it runs", async () => await first.Status() is not null, NodeProcess.ReadyTimeout);
        await Task.Delay(Gap);
        withMajority.Start();
        await Start(Cluster.Nodes.Remove(first));
        await first.WaitUntilReady();

        Assert.InRange(await Age(first), TimeSpan.MinValue, withMajority.Elapsed);
    }

    private static void Kill(IEnumerable<NodeProcess> nodes)
    {
        foreach (var node in nodes)
            node.Kill();
    }

    private static Task Start(IEnumerable<NodeProcess> nodes) => Task.WhenAll(nodes.Select(static node =>
    {
        node.Start();
        return node.WaitUntilReady();
    }));

    private async Task<TestClient> Set(NodeProcess node)
    {
        var client = await Open(node);
        Assert.True((await client.Ask(new { action = "set", key = "k", value = 1, ttl = TtlSeconds, jitter = false })).Succeeded());
        return client;
    }

    private async Task<TimeSpan> Age(NodeProcess node)
    {
        await using var client = await Open(node);
        return TimeSpan.FromSeconds(TtlSeconds) - TimeSpan.FromMilliseconds((await client.Ask(new { action = "get", key = "k", with_ttl = true })).GetProperty("ttl_ms").GetInt64());
    }
}
