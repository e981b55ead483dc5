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
    public Task Each_tenant_gets_its_own_values_in_their_order(string consistency) => Task.WhenAll(Enumerable.Range(0, 16).Select(async tenant =>
    {
        var value = new string((char)('a' + tenant), 200 + (tenant * tenant * 100));
        await using var client = await RawWebSocket.Open(three.Nodes[0], Fresh.Sheet(), Fresh.Password);
        await client.SendText(JsonSerializer.Serialize(new { action = "set", key = "k", value }));
        Assert.True((await client.Receive()).Json().Succeeded());

        await client.SendTogether([.. Enumerable.Range(0, Gets).Select(id => JsonSerializer.Serialize(new { action = "get", key = "k", consistency, id }))]);

        for (var id = 0; id < Gets; id++)
        {
            var reply = (await client.Receive()).Json();
            Assert.Equal((id, value), (reply.GetProperty("id").GetInt32(), reply.Text("value")));
        }
    }));
}
