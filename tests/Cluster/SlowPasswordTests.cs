using System.Collections.Immutable;
using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster;

/// <summary>A password takes seconds here, as it may on a machine that is busy.</summary>
public sealed class SlowPasswordTests(ITestOutputHelper output) : ClusterTest(output)
{
    protected override ImmutableDictionary<string, string> Variables => NodeSettings.With(("ADVO_BCRYPT_COST", "16"));

    [Fact]
    public async Task A_node_that_stops_refuses_the_open_whose_password_it_checks()
    {
        var stopping = await Cluster.WaitForFollower();
        await using var client = await RawWebSocket.Connect(stopping);
        await client.SendText($$"""{"action":"open","sheet":"{{Sheet}}","password":"{{Password}}"}""");
        await Eventually.Until("it checks", async () => (await stopping.Metrics()).GetValueOrDefault("advocache_bcrypt_runs_total") == 1);

        stopping.Terminate();

        Assert.Equal("unavailable", (await client.Receive()).Json().Text("code"));
        Assert.Equal(1001, (await client.Receive()).CloseCode);
    }
}
