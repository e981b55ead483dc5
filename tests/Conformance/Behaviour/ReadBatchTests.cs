using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Conformance.Behaviour;

/// <summary>Reads that a node has at hand together: it answers them in groups, and nothing of that shows.</summary>
[Collection(ThreeNodesCollection.Name)]
public sealed class ReadBatchTests(ThreeNodes three)
{
    /// <summary>More than a batch takes.</summary>
    private const int Keys = 300;

    /// <summary>Has no divisor in common with their number, so that all are read, in another order than they were set in.</summary>
    private const int Stride = 7;

    /// <summary>The long values are more than may wait for one client, so its answers stop in the middle of a group.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(40_000)]
    public async Task On_every_node_they_are_answered_and_keep_their_keys_warm_in_their_order(int valueLength)
    {
        int[] order = [.. Enumerable.Range(0, Keys).Select(static read => read * Stride % Keys)];
        foreach (var node in three.Nodes)
        {
            var sheet = Fresh.Sheet();
            await using var writer = await TestClient.Open(node, sheet, Fresh.Password);
            await writer.Pipeline(Keys, key => new { action = "set", key = $"k{key}", value = ValueOf(key) }, static (_, reply) => Assert.True(reply.Succeeded()));
            await using var reader = await RawWebSocket.Connect(node);
            await reader.SendText($$"""{"action":"open","sheet":"{{sheet}}","password":"{{Fresh.Password}}","subscribe":false}""");
            Assert.True((await reader.Receive()).Json().Succeeded());

            await SendTogether(reader, writer, order.SelectMany(static key => (string[])[GetOf($"k{key}"), .. key % 10 == 0 ? [GetOf("absent")] : (string[])[]]));

            foreach (var key in order)
            {
                Assert.Equal(ValueOf(key), (await reader.Receive()).Json().Text("value"));
                if (key % 10 == 0)
                    Assert.Equal("not_found", (await reader.Receive()).Json().Text("code"));
            }
            await writer.Set("last", 1);
            var hottestFirst = (await writer.Dump()).GetProperty("value").EnumerateObject().Select(static member => member.Name);
            Assert.Equal(["last", .. order.Reverse().Select(static key => $"k{key}")], hottestFirst);
        }

        string ValueOf(int key) => $"{key}".PadRight(valueLength, 'x');
    }

    private static string GetOf(string key) => $$"""{"action":"get","key":"{{key}}"}""";

    /// <summary>They wait behind a lock until the node has all of them, which its pong shows.</summary>
    private static async Task SendTogether(RawWebSocket client, TestClient holder, IEnumerable<string> requests)
    {
        Assert.True((await holder.Lock("gate")).Succeeded());
        await client.SendText("""{"action":"lock","key":"gate","wait_ms":60000}""");
        foreach (var request in requests)
            await client.SendText(request);
        await client.Ping("all sent");
        Assert.Equal(IncomingKind.Pong, (await client.Receive()).Kind);
        await holder.Unlock("gate");
        Assert.True((await client.Receive()).Json().Succeeded());
    }
}
