using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Cluster;

/// <summary>The leader takes a snapshot while a follower is held up (docs/adr/0127).</summary>
public sealed class LaggingFollowerTests
{
    private const string Password = "correct horse";

    private const int SnapshotLogBytes = 32 * 1024 * 1024;

    /// <summary>Of <see cref="Value"/>: more than the 8 MiB that any snapshot is held back for here, less than the 32 after which the next is due.</summary>
    private const int SetsBehindSnapshot = 12;

    /// <summary>Or a node that takes none would fill the machine's memory.</summary>
    private const int MaxSetsToSnapshot = 1_000;

    private static readonly string Value = new('v', 1_000_000);

    [Fact]
    public async Task A_follower_that_lags_goes_on_from_the_log_and_keeps_its_clients()
    {
        await using var cluster = await Start();
        var leader = await cluster.WaitForLeader();
        var follower = cluster.Nodes.First(node => node != leader);
        await using var writer = await TestClient.Open(leader, "busy", Password);
        await using var client = await TestClient.Open(follower, "quiet", Password);

        follower.Pause();
        // Counted, or more than is kept might be written before its file is there. The nodes take their first ones a third of the distance apart.
        var firstAfterBytes = SnapshotLogBytes * (1 + cluster.Nodes.IndexOf(leader)) / 3;
        await Write(writer, (firstAfterBytes / Value.Length) + 1);
        await Eventually.Until("the leader has a snapshot", () => leader.Snapshots is not []);
        await Write(writer, SetsBehindSnapshot);
        follower.Resume();

        await cluster.WaitUntilCaughtUp(follower);
        Assert.DoesNotContain("Installed the leader's snapshot", follower.Output, StringComparison.Ordinal);
        Assert.True((await client.Set("k", 1)).Succeeded());
    }

    [Fact]
    public async Task Nothing_is_kept_for_one_that_has_fallen_off_the_log()
    {
        await using var cluster = await Start();
        var leader = await cluster.WaitForLeader();
        await using var writer = await TestClient.Open(leader, "busy", Password);

        cluster.Nodes.First(node => node != leader).Pause();
        var first = await WriteBehindNextSnapshot(writer, leader);
        await WriteBehindNextSnapshot(writer, leader);

        // That takes an entry behind the moment at which the second is complete.
        await Eventually.Until("the log has let go of the first snapshot", async () => (await writer.Set("next", 1)).Succeeded() && !File.Exists(first));
    }

    /// <summary>The leader has patience with a silent follower for two election timeouts.</summary>
    private static Task<TestCluster> Start() => TestCluster.Start(3, NodeSettings.With(("ADVO_SNAPSHOT_LOG_BYTES", $"{SnapshotLogBytes}"), ("ADVO_ELECTION_TIMEOUT_MS", "5000")));

    /// <summary>Answers the path of that snapshot.</summary>
    private static async Task<string> WriteBehindNextSnapshot(TestClient writer, NodeProcess leader)
    {
        var before = Newest();
        for (var sets = 0; Newest() == before; sets++)
        {
            Assert.True(sets < MaxSetsToSnapshot, "No snapshot comes.");
            await Write(writer, 1);
        }
        var taken = Newest()!;
        await Write(writer, SetsBehindSnapshot);
        return taken;

        string? Newest() => leader.Snapshots.LastOrDefault();
    }

    private static async Task Write(TestClient writer, int sets)
    {
        for (var i = 0; i < sets; i++)
            Assert.True((await writer.Set("k", Value)).Succeeded());
    }
}
