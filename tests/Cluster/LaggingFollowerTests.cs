using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Cluster;

/// <summary>The leader takes a snapshot while a follower is held up (docs/adr/0127).</summary>
public sealed class LaggingFollowerTests
{
    private const string Password = "correct horse";

    /// <summary>Of <see cref="Value"/>: more than the 8 MiB that any snapshot is held back for here, less than the 32 after which the next is due.</summary>
    private const int SetsBehindSnapshot = 12;

    private static readonly string Value = new('v', 1_000_000);

    [Fact]
    public async Task A_follower_that_lags_goes_on_from_the_log_and_keeps_its_clients()
    {
        // The leader has patience with a silent follower for two election timeouts.
        await using var cluster = await TestCluster.Start(3, NodeSettings.With(("ADVO_SNAPSHOT_LOG_BYTES", "33554432"), ("ADVO_ELECTION_TIMEOUT_MS", "5000")));
        var leader = await cluster.WaitForLeader();
        var follower = cluster.Nodes.First(node => node != leader);
        await using var writer = await TestClient.Open(leader, "busy", Password);
        await using var client = await TestClient.Open(follower, "quiet", Password);

        follower.Pause();
        while (Directory.GetFiles(Path.Combine(leader.DataDirectory, "snapshots"), "*.snapshot") is [])
            await Write();
        for (var i = 0; i < SetsBehindSnapshot; i++)
            await Write();
        follower.Resume();

        await cluster.WaitUntilCaughtUp(follower);
        Assert.DoesNotContain("Installed the leader's snapshot", follower.Output, StringComparison.Ordinal);
        Assert.True((await client.Set("k", 1)).Succeeded());

        async Task Write() => Assert.True((await writer.Set("k", Value)).Succeeded());
    }
}
