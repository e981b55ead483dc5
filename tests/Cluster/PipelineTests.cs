using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster;

public sealed class PipelineTests(ITestOutputHelper output) : ClusterTest(output)
{
    private const int Sets = 10_000;
    private const int Keys = 100;
    private const int Rounds = 300;
    private const int Mixed = 30;

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 2)]
    [InlineData(2, 0)]
    public async Task Ten_thousand_pipelined_sets_are_answered_and_heard_on_another_node_in_order(int writing, int listening)
    {
        await using var listener = await Open(Cluster.Nodes[listening]);
        await using var writer = await Open(Cluster.Nodes[writing]);
        var hearing = Task.Run(() => Hear(listener));

        var wrong = new List<string>();
        await writer.Pipeline(
            Sets,
            i => new { action = "set", key = Key(i), value = i, id = i },
            (i, reply) =>
            {
                if (!reply.Succeeded() || reply.Number("id") != i || reply.Text("key") != Key(i))
                    wrong.Add($"{i}: {reply}");
            });

        Assert.Empty(wrong);
        Assert.Empty(await hearing);
        await Cluster.WaitForEqualDigests();
    }

    /// <summary>A get that comes together with a set goes through the log with it, and has to see what others were told before.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Gets_among_sets_see_what_came_before_them(int asking)
    {
        await using var other = await Open(Cluster.Nodes[(asking + 1) % 3]);
        await using var client = await Open(Cluster.Nodes[asking]);
        for (var round = 0; round < Rounds; round++)
        {
            Assert.True((await other.Set("theirs", round)).Succeeded());
            var replies = new List<long?>();
            await client.Pipeline(
                Mixed,
                i => i % 3 == 0 ? new { action = "set", key = "mine", value = i } : new { action = "get", key = i % 3 == 1 ? "mine" : "theirs" },
                (_, reply) => replies.Add(reply.TryGetProperty("value", out var value) ? value.GetInt64() : null));
            Assert.Equal(Enumerable.Range(0, Mixed).Select(i => (i % 3) switch { 0 => default(long?), 1 => i - 1, _ => round }), replies);
        }
    }

    private static async Task<List<string>> Hear(TestClient listener)
    {
        var wrong = new List<string>();
        var lastIndex = long.MinValue;
        for (var i = 0; i < Sets; i++)
        {
            var heard = await listener.Broadcast(TimeSpan.FromSeconds(30));
            if (heard.Number("value") != i || heard.Text("key") != Key(i) || heard.Number("index") is not { } index || index <= lastIndex)
                wrong.Add($"{i}: {heard}");
            else
                lastIndex = index;
        }

        return wrong;
    }

    private static string Key(int i) => $"k{i % Keys}";
}
