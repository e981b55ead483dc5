using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Cluster;

/// <summary>A snapshot goes bad on the disk of a running node, and a follower needs it (docs/adr/0095).</summary>
public sealed class DamagedSnapshotTests
{
    private const string Password = "correct horse";

    /// <summary>Of 100 kB each: more than the log keeps behind a small snapshot.</summary>
    private const int Sets = 400;

    /// <summary>The third node stays away: no entry is committed that could bring the next snapshot, and the leader's memory has the only copy of the state.</summary>
    [Fact]
    public async Task The_leader_takes_another_and_the_follower_catches_up()
    {
        await using var cluster = await TestCluster.Start(3, NodeSettings.With(("ADVO_SNAPSHOT_LOG_BYTES", "1048576"), NodeSettings.SlowElections));
        var leader = await cluster.WaitForLeader();
        var follower = cluster.Nodes.First(node => node != leader);
        await using var writer = await TestClient.Open(leader, "sheet", Password);
        follower.Kill();
        for (var set = 0; set < Sets; set++)
            Assert.True((await writer.Set("large", new string('a', 100_000))).Succeeded());
        Assert.True((await writer.Set("last", 7)).Succeeded());
        cluster.Nodes.Single(node => node != leader && node != follower).Kill();
        await Eventually.Until("the leader has stepped down", async () => (await leader.Status())?.Role is "candidate");

        foreach (var path in leader.Snapshots)
        {
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write);
            await RandomAccess.WriteAsync(file, "damage"u8.ToArray(), fileOffset: 50_000);
        }
        await follower.Restart();

        await cluster.WaitUntilCaughtUp(follower);
        await using var reader = await TestClient.Open(follower, "sheet", Password);
        Assert.Equal(7, (await reader.Get("last")).Number("value"));
        await leader.WaitForOutput("takes another from its memory");

        leader.Kill();
        await leader.Restart();
        await cluster.WaitUntilCaughtUp(leader);
    }
}
