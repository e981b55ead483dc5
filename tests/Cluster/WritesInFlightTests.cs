using System.Collections.Immutable;
using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster;

/// <summary>Other tenants wait behind the writes that are on their way, and they take memory. While no majority answers, those can be counted.</summary>
public sealed class WritesInFlightTests(ITestOutputHelper output) : ClusterTest(output)
{
    protected override ImmutableDictionary<string, string> Variables => Patient;

    [Fact]
    public async Task A_connection_has_four_scans_on_their_way_and_the_others_follow()
    {
        var follower = await Cluster.WaitForFollower();
        await using var client = await RawWebSocket.Open(follower, Sheet, Password);
        var others = PauseAllBut(follower);
        string[] scans = [.. Enumerable.Range(0, 20).Select(static i => i % 2 == 0 ? """{"action":"delete_prefix","prefix":"p"}""" : """{"action":"delete_suffix","suffix":"s"}""")];

        await client.SendTogether(scans);
        await UntilPending(follower, 4);
        others.ForEach(static node => node.Resume());

        await Succeed(client, scans.Length);
    }

    [Theory]
    [InlineData(1 << 30, 16 << 20)]
    [InlineData(64 << 20, 8 << 20)]
    public async Task At_a_congested_node_large_writes_go_one_by_one_and_small_ones_as_ever(int maxDataBytes, int congestedBytes)
    {
        await StartOver(Variables.Add("ADVO_MAX_DATA_BYTES", $"{maxDataBytes}"));
        var follower = await Cluster.WaitForFollower();
        await using var filler = await RawWebSocket.Open(follower, Sheet, Password);
        await using var secondFiller = await RawWebSocket.Open(follower, Sheet + "-filler", Password);
        await using var large = await RawWebSocket.Open(follower, Sheet + "-large", Password);
        await using var small = await RawWebSocket.Open(follower, Sheet + "-small", Password);
        var others = PauseAllBut(follower);
        await filler.SendTogether(Sets(2, (congestedBytes / 4) - 1024));
        await secondFiller.SendTogether(Sets(2, (congestedBytes / 4) - 1024));
        await UntilPending(follower, 4);

        var sending = large.SendTogether(Sets(3, 70_000));
        await UntilPending(follower, 4 + 1);
        await small.SendTogether(Sets(10, 100));
        await UntilPending(follower, 4 + 1 + 10);
        others.ForEach(static node => node.Resume());

        await Task.WhenAll(sending, Succeed(filler, 2), Succeed(secondFiller, 2), Succeed(large, 3), Succeed(small, 10));
    }

    [Fact]
    public async Task Beside_many_pipelines_a_connection_has_its_share_on_the_way_and_the_rest_follows()
    {
        var follower = await Cluster.WaitForFollower();
        List<RawWebSocket> clients = [];
        try
        {
            while (clients.Count < 32)
                clients.Add(await RawWebSocket.Open(follower, $"{Sheet}-{clients.Count}", Password));
            var others = PauseAllBut(follower);
            await Task.WhenAll(clients.Skip(1).Select(static client => client.SendTogether(Sets(20, 1))));
            await UntilPending(follower, 31 * 20);

            await clients[0].SendTogether(Sets(1000, 1));
            await UntilPending(follower, (31 * 20) + 513);
            others.ForEach(static node => node.Resume());

            await Task.WhenAll(clients.Select(static (client, place) => Succeed(client, place == 0 ? 1000 : 20)));
        }
        finally
        {
            foreach (var client in clients)
                await client.DisposeAsync();
        }
    }

    /// <summary>A run of gets is one command; the fifth set behind it takes the connection over its share of 1,024.</summary>
    [Fact]
    public async Task Gets_among_writes_count_for_the_share()
    {
        var follower = await Cluster.WaitForFollower();
        await using var client = await RawWebSocket.Open(follower, Sheet, Password);
        var others = PauseAllBut(follower);
        await client.SendTogether(Sets(1000, 1));
        await UntilPending(follower, 1000);

        await client.SendTogether([.. Enumerable.Repeat("""{"action":"get","key":"k"}""", 20), .. Sets(10, 1)]);
        await UntilPending(follower, 1000 + 1 + 5);
        others.ForEach(static node => node.Resume());

        await Succeed(client, 1030);
    }

    private static string[] Sets(int count, int valueBytes)
        => [.. Enumerable.Repeat($$"""{"action":"set","key":"k","value":"{{new string('v', valueBytes)}}"}""", count)];

    private static async Task Succeed(RawWebSocket client, int requests)
    {
        for (var i = 0; i < requests; i++)
            Assert.True((await client.Receive(Eventually.DefaultTimeout)).Json().Succeeded());
    }
}
