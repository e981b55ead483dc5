using System.Text.Json;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Conformance.Behaviour;

/// <summary>Long pipelines are answered in turns, on changing threads, in blocks that go from one client to the next.</summary>
[Collection(ThreeNodesCollection.Name)]
public sealed class ReadTurnTests(ThreeNodes three)
{
    private const int Gets = 300;

    [Theory]
    [InlineData("stale")]
    [InlineData("linearizable")]
    public async Task Each_tenant_gets_its_own_values_in_their_order(string consistency)
    {
        List<RawWebSocket> clients = [];
        try
        {
            // In turn, or the last open would wait for the hashes of all others.
            while (clients.Count < 16)
                clients.Add(await RawWebSocket.Open(three.Nodes[0], Fresh.Sheet(), Fresh.Password));
            await Task.WhenAll(clients.Select((client, tenant) => GetsItsOwn(client, tenant, consistency)));
        }
        finally
        {
            foreach (var client in clients)
                await client.DisposeAsync();
        }
    }

    private static async Task GetsItsOwn(RawWebSocket client, int tenant, string consistency)
    {
        var value = new string((char)('a' + tenant), 200 + (tenant * tenant * 100));
        await client.SendText(JsonSerializer.Serialize(new { action = "set", key = "k", value }));
        Assert.True((await client.Receive()).Json().Succeeded());

        await client.SendTogether([.. Enumerable.Range(0, Gets).Select(id => JsonSerializer.Serialize(new { action = "get", key = "k", consistency, id }))]);

        for (var id = 0; id < Gets; id++)
        {
            var reply = (await client.Receive()).Json();
            Assert.Equal((id, value), (reply.GetProperty("id").GetInt32(), reply.Text("value")));
        }
    }
}
