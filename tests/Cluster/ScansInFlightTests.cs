using System.Collections.Immutable;
using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster;

/// <summary>Other tenants wait behind the scans that are on their way. While no majority answers, those can be counted.</summary>
public sealed class ScansInFlightTests(ITestOutputHelper output) : ClusterTest(output)
{
    protected override ImmutableDictionary<string, string> Variables =>
        NodeSettings.With(("ADVO_ISOLATION_MS", "60000"), ("ADVO_REQUEST_TIMEOUT_MS", "60000"));

    [Fact]
    public async Task A_connection_has_four_on_their_way_and_the_others_follow()
    {
        var follower = await Cluster.WaitForFollower();
        await using var client = await RawWebSocket.Open(follower, Sheet, Password);
        var others = Cluster.Nodes.Where(node => node != follower).ToList();
        others.ForEach(static node => node.Pause());
        string[] scans = [.. Enumerable.Range(0, 20).Select(static i => i % 2 == 0 ? """{"action":"delete_prefix","prefix":"p"}""" : """{"action":"delete_suffix","suffix":"s"}""")];

        await client.SendTogether(scans);
        await Eventually.Until("four wait", async () => await follower.Status() is { Pending: 4 }, seen: () => Cluster.Output);
        others.ForEach(static node => node.Resume());

        foreach (var _ in scans)
            Assert.True((await client.Receive(Eventually.DefaultTimeout)).Json().Succeeded());
    }
}
