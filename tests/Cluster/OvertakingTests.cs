using System.Collections.Immutable;
using System.Text.Json;
using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster;

/// <summary>A bulk load waits at a follower while no majority answers, and other requests come behind it. No time limit is near.</summary>
public sealed class OvertakingTests(ITestOutputHelper output) : ClusterTest(output)
{
    /// <summary>More than a follower sends at once, and less than a connection may have under way. Each fills a parcel.</summary>
    private const int BulkSets = 50;
    private static readonly string BulkValue = new('v', 66_000);

    protected override ImmutableDictionary<string, string> Variables => Patient;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_sparse_writes_of_other_connections_overtake_it(bool leaderDies)
    {
        var (leader, follower) = (await Cluster.WaitForLeader(), await Cluster.WaitForFollower());
        var third = Cluster.Nodes.Single(node => node != leader && node != follower);
        await using var loader = await TestClient.Open(follower, "bulk", Password);
        await using var batcher = await RawWebSocket.Open(follower, "batch", Password);
        await using var holder = await RawWebSocket.Open(follower, Sheet, Password);
        await using var client = await Open(follower);
        await holder.SendText("""{"action":"lock","key":"l"}""");
        Assert.True((await holder.Receive()).Json().Succeeded());
        third.Pause();
        leader.Pause();

        var waiting = 0;
        for (var i = 0; i < BulkSets; i++)
            await loader.Send(new { action = "set", key = "k", value = BulkValue });
        await Queued(BulkSets + 1, loader.Send(new { action = "set", key = "k", value = "last" }));
        await Queued(1, holder.Close(1000));
        await Queued(1, client.Send(new { action = "lock", key = "l" }));
        await Queued(1, client.Send(new { action = "delete_prefix", prefix = "p" }));
        string[] batch = [.. Enumerable.Repeat(JsonSerializer.Serialize(new { action = "set", key = "k", value = new string('v', 500) }), 8)];
        await Queued(batch.Length, batcher.SendTogether(batch));
        if (leaderDies)
            leader.Kill();
        else
            leader.Resume();
        third.Resume();

        var loaded = 0L;
        for (var i = 0; i < BulkSets; i++)
            loaded = IndexOf(await loader.Reply(Eventually.DefaultTimeout));
        await loader.Reply();
        Assert.Equal("last", (await loader.Get("k")).Text("value"));
        Assert.True(IndexOf(await client.Reply()) < loaded, "the lock has waited");
        Assert.True(IndexOf(await client.Reply()) >= loaded, "the scan has overtaken");
        var batched = 0L;
        foreach (var _ in batch)
            batched = IndexOf((await batcher.Receive(Eventually.DefaultTimeout)).Json());
        Assert.True(batched > loaded, "the batch has overtaken");

        async Task Queued(int requests, Task sending)
        {
            await sending;
            waiting += requests;
            await Eventually.Until($"{waiting} requests wait", async () => (await follower.Status())?.Pending >= waiting, seen: () => Cluster.Output);
        }
    }

    private static long IndexOf(JsonElement reply)
    {
        Assert.True(reply.Succeeded(), reply.ToString());
        return Assert.NotNull(reply.Number("index"));
    }
}
