using AdvoCache.Tests.Cluster.Lab;
using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster;

/// <summary>Nodes whose disks do not answer any more, while the others hear from them as ever.</summary>
public sealed class HangingDiskTests(ITestOutputHelper output)
{
    private const string Sheet = "sheet";
    private const string Password = "correct horse";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, HangingDisk> _disks = new(StringComparer.Ordinal);

    [LabFact]
    public Task A_leader_whose_disk_hangs_lets_another_lead() => OnDisks(async cluster =>
    {
        var leader = await cluster.WaitForLeader();
        var follower = await cluster.WaitForFollower();
        await using var client = await TestClient.Open(follower, Sheet, Password);

        _disks[leader.DataDirectory].Hang();
        await client.Send(new { action = "set", key = "k", value = "unsure" });
        await Eventually.Until(
            "another node leads", async () => await follower.Status() is { Leader: { } name } && name != leader.Name, Patience, () => cluster.Output);
        await client.Reply();
        Assert.True((await client.Set("k", "while it hangs")).Succeeded());

        _disks[leader.DataDirectory].GoOn();
    });

    [LabFact]
    public Task Reads_do_not_wait_for_the_syncs_of_a_write_under_way() => OnDisks(async cluster =>
    {
        var leader = await cluster.WaitForLeader();
        var follower = await cluster.WaitForFollower();
        await using var atLeader = await TestClient.Open(leader, Sheet, Password);
        await using var atFollower = await TestClient.Open(follower, Sheet, Password);
        await using var writer = await TestClient.Open(leader, Sheet, Password);
        Assert.True((await writer.Set("k", 1)).Succeeded());
        await Eventually.Until("both followers have it", () => BothAre(static behind => behind == 0));

        var hanging = HangDisksOf(cluster.Nodes.Remove(leader));
        await writer.Send(new { action = "set", key = "k", value = 2 });
        await Eventually.Until("both followers are behind", () => BothAre(static behind => behind > 0));
        await AllRead(1);

        hanging.ForEach(static disk => disk.GoOn());
        Assert.True((await writer.Reply()).Succeeded());
        await AllRead(2);

        async Task<bool> BothAre(Func<double, bool> condition)
            => (await leader.Metrics()).Count(metric => metric.Key.StartsWith("advocache_follower_behind", StringComparison.Ordinal) && condition(metric.Value)) == 2;

        async Task AllRead(int value) => Assert.All(await Task.WhenAll(atLeader.Get("k"), atFollower.Get("k")), reply =>
        {
            Assert.True(reply.Succeeded(), reply.ToString());
            Assert.Equal(value, reply.Number("value"));
        });
    });

    [LabFact]
    public Task A_follower_that_was_away_is_taken_back_while_the_disk_of_the_other_hangs() => OnDisks(async cluster =>
    {
        var leader = await cluster.WaitForLeader();
        var followers = cluster.Nodes.Remove(leader);
        var (hanging, away) = (_disks[followers[0].DataDirectory], followers[1]);
        await using var before = await TestClient.Open(leader, Sheet, Password);
        hanging.Hang();
        Assert.True((await before.Set("k", 1)).Succeeded());

        away.Kill();
        await before.Send(new { action = "set", key = "k", value = "unsure" });
        await away.Restart();

        await using var after = await TestClient.Open(away, Sheet, Password);
        Assert.True((await after.Set("k", 2)).Succeeded());
        hanging.GoOn();
    });

    /// <summary>At first only the follower whose disk hangs can be asked, and all later reads wait behind this one.</summary>
    [LabFact]
    public Task A_read_that_no_follower_could_confirm_is_answered_when_one_is_back() => OnDisks(async cluster =>
    {
        var leader = await cluster.WaitForLeader();
        var followers = cluster.Nodes.Remove(leader);
        var (hanging, away) = (_disks[followers[0].DataDirectory], followers[1]);
        await using var client = await TestClient.Open(leader, Sheet, Password);
        hanging.Hang();
        Assert.True((await client.Set("k", 1)).Succeeded());

        away.Kill();
        await client.Send(new { action = "get", key = "k" });
        await away.Restart();

        Assert.Equal(1, (await client.Reply()).Number("value"));
        hanging.GoOn();
    }, ("ADVO_REQUEST_TIMEOUT_MS", "60000"), ("ADVO_ISOLATION_MS", "60000"));

    /// <summary>The leader stops waiting for such followers, which must not pass for their answer.</summary>
    [LabFact]
    public Task No_write_is_acknowledged_while_the_disks_of_both_followers_hang() => OnDisks(async cluster =>
    {
        var leader = await cluster.WaitForLeader();
        await using var writer = await TestClient.Open(leader, Sheet, Password);

        var hanging = HangDisksOf(cluster.Nodes.Remove(leader));

        Assert.False((await writer.Set("k", "unsure")).Succeeded());
        hanging.ForEach(static disk => disk.GoOn());
    });

    /// <summary>They still answer the leader, and reads need no disk.</summary>
    [LabFact]
    public Task A_cluster_whose_followers_take_no_entries_does_not_stay_ready() => OnDisks(async cluster =>
    {
        var leader = await cluster.WaitForLeader();
        await using var writer = await TestClient.Open(leader, Sheet, Password);

        var hanging = HangDisksOf(cluster.Nodes.Remove(leader));
        await writer.Send(new { action = "set", key = "k", value = "unsure" });

        Assert.True(await writer.Ended(2 * Patience));
        Assert.Equal(0, (await leader.Metrics())["advocache_ready"]);
        hanging.ForEach(static disk => disk.GoOn());
    });

    private List<HangingDisk> HangDisksOf(IEnumerable<NodeProcess> nodes)
    {
        var disks = nodes.Select(node => _disks[node.DataDirectory]).ToList();
        disks.ForEach(static disk => disk.Hang());
        return disks;
    }

    private async Task OnDisks(Func<TestCluster, Task> play, params (string, string)[] variables)
    {
        if (!HangingDisk.IsPossible)
        {
            output.WriteLine("Skipped: there are no loop devices here, on which the test lays its disks.");
            return;
        }
        await using var cluster = await TestCluster.Start(3, NodeSettings.With([NodeSettings.SlowElections, .. variables]), directory => _disks.Add(directory, new(directory)));
        try
        {
            await play(cluster);
            await cluster.WaitForEqualDigests();
        }
        finally
        {
            output.WriteLine(cluster.Output);
            foreach (var disk in _disks.Values)
                disk.Dispose();
        }
    }
}
