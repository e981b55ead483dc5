using System.Text.Json;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Conformance.Behaviour;

/// <summary>Gets that come together with writes go through the log with them. They are answered as if each request had waited for the one before.</summary>
[Collection(ThreeNodesCollection.Name)]
public sealed class GetsAmongWritesTests(ThreeNodes three)
{
    private const int Keys = 6;

    private readonly string _sheet = Fresh.Sheet();

    public enum LongValueIsSet
    {
        BeforeTheOpen,
        AfterTheOpen,
        JustBeforeTheGets,
    }

    /// <summary>Some runs of gets are longer than a batch.</summary>
    [Theory]
    [InlineData(0, 2)]
    [InlineData(1, 2)]
    [InlineData(2, 2)]
    [InlineData(0, 20)]
    [InlineData(1, 300)]
    public async Task Values_order_of_use_and_counts_are_those_of_one_request_after_the_other(int node, int oneWriteIn)
    {
        var dice = new Random(oneWriteIn + node);
        var asked = Enumerable.Range(0, 3_000).Select(id => (Id: id, Action: dice.Next(oneWriteIn) > 0 ? "get" : dice.Next(4) > 0 ? "set" : "delete", Key: $"k{dice.Next(Keys)}")).ToArray();
        await using var client = await RawWebSocket.Open(three.Nodes[node], _sheet, Fresh.Password);
        var hottestFirst = new List<(string Key, long Value, long Version)>();
        var (hits, misses, lastIndex) = (0L, 0L, 0L);

        foreach (var round in asked.Chunk(1_000))
        {
            // The last is a write, so that the dump has the order of use on every node.
            await client.SendTogether([.. round.Select(static ask => Json(new { action = ask.Action, key = ask.Key, value = ask.Id, id = ask.Id })), Json(new { action = "delete", key = "absent" })]);
            foreach (var (id, action, key) in round)
            {
                var reply = (await client.Receive()).Json();
                var index = reply.GetProperty("index").GetInt64();
                Assert.Equal(id, reply.Number("id"));
                Assert.InRange(index, lastIndex, long.MaxValue);
                lastIndex = index;
                var held = hottestFirst.Find(entry => entry.Key == key);
                var wasThere = hottestFirst.Remove(held);
                if (action == "set")
                    hottestFirst.Insert(0, (key, id, index));
                else if (action == "get" && wasThere)
                    hottestFirst.Insert(0, held);
                if (action != "get")
                    continue;
                Assert.Equal(wasThere ? (held.Value, held.Version, null) : (null, null, "not_found"), (reply.Number("value"), reply.Number("version"), reply.Text("code")));
                (hits, misses) = wasThere ? (hits + 1, misses) : (hits, misses + 1);
            }
            await client.Receive();
            Assert.Equal(hottestFirst.Select(static entry => entry.Key), (await ValueOf(client, "dump")).EnumerateObject().Select(static member => member.Name));
        }

        var stats = await ValueOf(client, "stats");
        Assert.Equal((hits, misses), (stats.Number("hits"), stats.Number("misses")));
    }

    /// <summary>A get that had waited for the set before it would have that one's index.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Each_run_of_gets_takes_the_place_between_its_neighbours_in_the_log(int node)
    {
        await using var client = await RawWebSocket.Open(three.Nodes[node], _sheet, Fresh.Password);
        var (get, set) = (Json(new { action = "get", key = "k", with_ttl = true }), Json(new { action = "set", key = "k", value = 1, ttl = 5_000 }));

        await client.SendTogether(get, set, get, get, set);

        var replies = new List<JsonElement>();
        while (replies.Count < 5)
            replies.Add((await client.Receive()).Json());
        Assert.Equal([1, 1, 0, 1], replies.Zip(replies.Skip(1), static (one, next) => Math.Sign(next.GetProperty("index").GetInt64() - one.GetProperty("index").GetInt64())));
        Assert.InRange(replies[3].GetProperty("ttl_ms").GetInt64(), 4_900_000, 5_001_000);
    }

    /// <summary>The applier copies only the first of these. The short ones are written over by a set just behind their get, while the replies before it are still on their way.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Long_values_are_answered_as_they_were_at_their_place(int node)
    {
        const int Length = 100_000;
        await using var client = await RawWebSocket.Open(three.Nodes[node], _sheet, Fresh.Password);
        int[] keys = [.. Enumerable.Range(0, Keys)];
        await client.SendTogether([Set("large", new string('l', Length)), .. keys.Select(static key => Set($"k{key}", "old"))]);
        for (var reply = 0; reply <= Keys; reply++)
            Assert.True((await client.Receive()).Json().Succeeded());

        await client.SendTogether(keys.SelectMany(static key => (string[])[Get("large"), Get($"k{key}"), Get("absent"), Set($"k{key}", "new")]));

        foreach (var key in keys)
        {
            Assert.Equal(Length, (await client.Receive()).Json().Text("value")?.Length);
            var old = (await client.Receive()).Json();
            Assert.Equal(($"k{key}", $"k{key}", "old"), (old.Text("id"), old.Text("key"), old.Text("value")));
            Assert.Equal("not_found", (await client.Receive()).Json().Text("code"));
            Assert.True((await client.Receive()).Json().Succeeded());
        }
    }

    /// <summary>Its replies are 60 MB, and in the log they would wait for no room.</summary>
    [Theory]
    [InlineData(LongValueIsSet.BeforeTheOpen)]
    [InlineData(LongValueIsSet.AfterTheOpen)]
    [InlineData(LongValueIsSet.JustBeforeTheGets)]
    public async Task A_write_behind_long_replies_waits_until_their_client_takes_them(LongValueIsSet when)
    {
        var (node, large) = (three.Nodes[0], new string('l', 3 << 20));
        await using var other = await TestClient.Open(node, _sheet, Fresh.Password);
        await other.Set("large", when is LongValueIsSet.BeforeTheOpen ? large : "");
        await using var greedy = await RawWebSocket.Open(node, _sheet, Fresh.Password);
        if (when is LongValueIsSet.AfterTheOpen)
            await other.Set("large", large);
        greedy.StopReading();

        await greedy.SendTogether([when is LongValueIsSet.JustBeforeTheGets ? Set("large", large) : Set("k", ""), .. Enumerable.Repeat(Get("large"), 20), Set("last", "")]);

        await Eventually.Until("its first gets are answered", async () => (await other.Ask(new { action = "stats" })).GetProperty("value").Number("hits") > 0);
        await other.Set("mine", 1);
        Assert.Equal("not_found", (await other.Get("last")).Text("code"));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Reads_that_stay_out_of_the_log_wait_for_the_writes_before_them(int node)
    {
        await using var client = await RawWebSocket.Open(three.Nodes[node], _sheet, Fresh.Password);

        await client.SendTogether(Set("k", "1"), Json(new { action = "get", key = "k", consistency = "stale" }), Set("k", "2"), Get("k"), Json(new { action = "dump" }));

        foreach (var value in (string?[])[null, "\"1\"", null, "\"2\"", """{"k":"2"}"""])
            Assert.Equal(value, (await client.Receive()).Json().TryGetProperty("value", out var told) ? told.GetRawText() : null);
    }

    private static string Json(object request) => JsonSerializer.Serialize(request);

    private static string Get(string key) => Json(new { action = "get", key, id = key });

    private static string Set(string key, string value) => Json(new { action = "set", key, value });

    private static async Task<JsonElement> ValueOf(RawWebSocket client, string action)
    {
        await client.SendText(Json(new { action }));
        return (await client.Receive()).Json().GetProperty("value");
    }
}
