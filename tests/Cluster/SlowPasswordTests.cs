using System.Collections.Immutable;
using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster;

/// <summary>A password takes seconds here, as it may on a machine that is busy.</summary>
public sealed class SlowPasswordTests(ITestOutputHelper output) : ClusterTest(output)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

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

    /// <summary>Otherwise each end would take the other for dead.</summary>
    [Fact]
    public async Task A_client_whose_new_password_is_hashed_is_heard_meanwhile_and_gets_its_answers_in_order()
    {
        await using var client = await RawWebSocket.Connect(Cluster.Nodes[0]);

        await client.SendTogether(
            $$"""{"action":"open","sheet":"{{Sheet}}","password":"{{Password}}","subscribe":false,"id":1}""", """{"action":"set","key":"k","value":1,"id":2}""");
        await client.Ping("are you there");

        Assert.Equal(IncomingKind.Pong, (await client.Receive(Patience)).Kind);
        await SucceedInOrder(client);
    }

    [Fact]
    public async Task A_client_whose_password_is_checked_is_heard_meanwhile_and_may_leave()
    {
        await using var owner = await TestClient.Connect(Cluster.Nodes[0]);
        await owner.Open(Sheet, Password, Patience);
        var open = $$"""{"action":"open","sheet":"{{Sheet}}","password":"{{Password}}","subscribe":false,"id":1}""";
        // Without a secret of the cluster this node does not know it.
        var other = Cluster.Nodes[1];
        await using var leaving = await RawWebSocket.Connect(other);
        await using var asking = await RawWebSocket.Connect(other);

        await leaving.SendText(open);
        await leaving.Close(1000);
        await asking.SendTogether(open, """{"action":"set","key":"k","value":1,"id":2}""");
        await asking.Close(1000);

        var refusal = (await leaving.Receive()).Json();
        Assert.Equal(("unavailable", 1), (refusal.Text("code"), refusal.Number("id")));
        Assert.Equal(1000, (await leaving.Receive()).CloseCode);
        await SucceedInOrder(asking);
    }

    private static async Task SucceedInOrder(RawWebSocket client)
    {
        foreach (var id in (int[])[1, 2])
        {
            var reply = (await client.Receive(Patience)).Json();
            Assert.Equal((true, id), (reply.Succeeded(), reply.Number("id")));
        }
    }
}
