using System.Text.Json;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Cluster;

/// <summary>A sheet whose links are copied in many steps is asked for while it changes (docs/adr/0128). Its keys are set in a ring, each to the number of its set.</summary>
public sealed class LargeSheetTests
{
    private const string Sheet = "large";
    private const string Password = "correct horse";
    private const string ReplicaToken = "a-token-for-tests-0123456789";
    private const int Keys = 100_000;

    /// <summary>Has no divisor in common with <see cref="Keys"/>, and is so large that sets which follow each other meet all steps.</summary>
    private const int Stride = 7_919;

    [Fact]
    public async Task Who_asks_for_all_of_it_gets_it_as_of_one_moment()
    {
        await using var cluster = await TestCluster.Start(1, NodeSettings.With(("ADVO_CACHE_CAPACITY", $"{Keys}"), ("ADVO_REPLICA_TOKEN", ReplicaToken)));
        var node = cluster.Nodes[0];
        await using var writer = await TestClient.Open(node, Sheet, Password);
        var written = 0;
        await Write(Keys, stride: 1);
        await Write(Keys, Stride);

        var asking = AskInEveryWay(node);
        while (!asking.IsCompleted)
            await Write(1_000, Stride);
        await asking;

        async Task Write(int sets, int stride)
        {
            await writer.Pipeline(sets, i => new { action = "set", key = $"k{(long)(written + i) * stride % Keys}", value = written + i }, static (_, reply) => Assert.True(reply.Succeeded()));
            written += sets;
        }
    }

    private static async Task AskInEveryWay(NodeProcess node)
    {
        await using (var client = await TestClient.Connect(node))
        {
            var last = LastSetOf((await client.Open(Sheet, Password)).GetProperty("data"));
            Assert.Equal(last + 1, (await client.Broadcast()).GetProperty("value").GetInt32());

            var dump = await client.Dump();
            Assert.Equal(Keys, dump.GetProperty("count").GetInt32());
            LastSetOf(dump.GetProperty("value"));
            LastSetOf((await client.Ask(new { action = "dump", with_ttl = true })).GetProperty("value"), static entry => entry.GetProperty("value"));
        }
        await using var replica = await TestClient.Connect(node);
        await replica.Send(new { action = "register_replica", instance_id = "r", started_at = "2026-01-01T00:00:00Z", token = ReplicaToken });
        LastSetOf((await replica.Broadcast()).GetProperty("sheets").GetProperty(Sheet));
    }

    /// <summary>Asserts that these are all keys, with the last sets up to one, hottest first.</summary>
    private static int LastSetOf(JsonElement entries, Func<JsonElement, JsonElement>? valueOf = null)
    {
        int[] values = [.. entries.EnumerateObject().Select(entry => (valueOf?.Invoke(entry.Value) ?? entry.Value).GetInt32())];
        Assert.Equal(Enumerable.Range(0, Keys).Select(age => values[0] - age), values);
        return values[0];
    }
}
