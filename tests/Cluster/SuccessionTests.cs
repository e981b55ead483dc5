using System.Collections.Immutable;
using System.Diagnostics;
using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster;

/// <summary>The election timeout is for leaders of whom nothing is heard. Whoever waits for it where it is not needed waits so long here that it shows.</summary>
public sealed class SuccessionTests(ITestOutputHelper output) : ClusterTest(output)
{
    private const int Writers = 6;
    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan HandOverLimit = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    protected override ImmutableDictionary<string, string> Variables => NodeSettings.With(
        ("ADVO_ELECTION_TIMEOUT_MS", $"{ElectionTimeout.TotalMilliseconds}"), ("ADVO_REQUEST_TIMEOUT_MS", $"{Patience.TotalMilliseconds}"));

    [Fact]
    public async Task A_leader_whose_process_ended_is_replaced_at_once() => await IsReplaced(Sync(leader => leader.Kill()), ElectionTimeout);

    [Fact]
    public async Task A_leader_that_stops_is_replaced_at_once() => await IsReplaced(
        async leader =>
        {
            leader.Terminate();
            await HandsOver(leader);
        },
        ElectionTimeout);

    /// <summary>The first in the order of names stands, and cannot win.</summary>
    [Fact]
    public async Task Who_lacks_entries_leaves_the_succession_to_the_other()
    {
        var leader = await Cluster.WaitForLeader();
        var first = Cluster.Nodes.First(node => node != leader);
        await using var writer = await Open(leader);
        first.Pause();
        for (var i = 0; i < 100; i++)
            Assert.True((await writer.Set("k", i)).Succeeded());

        await IsReplaced(
            leader,
            Sync(ending =>
            {
                ending.Kill();
                first.Resume();
            }),
            ElectionTimeout);
    }

    /// <summary>Each stands between one and two election timeouts after the leader's last word.</summary>
    [Fact]
    public async Task Whoever_stands_against_a_leader_that_hangs_does_not_wait_for_its_vote() => await IsReplaced(Sync(leader => leader.Pause()), 3 * ElectionTimeout);

    [Fact]
    public async Task Nodes_that_all_stop_under_load_wait_for_no_successor()
    {
        var clock = new AckClock();
        using var stop = new CancellationTokenSource();
        var writers = Enumerable.Range(0, Writers).Select(i => new StubbornWriter(Cluster, Sheet, Password, i, clock)).ToArray();
        var writing = Task.WhenAll(writers.Select(writer => Task.Run(() => writer.Run(stop.Token))));
        await Eventually.Until("they write", () => clock.Acknowledged > 100 * Writers, Patience);

        await AllStop(Cluster.Nodes);
        await stop.CancelAsync();
        await writing;
    }

    [Fact]
    public async Task A_leader_that_stops_waits_for_no_followers_that_have_gone()
    {
        var leader = await Cluster.WaitForLeader();
        await using var client = await Open(leader);
        await Task.WhenAll(Cluster.Nodes.Remove(leader).Select(follower => follower.Stop()));
        var writing = client.Set("k", 1);
        await HasTaken(leader, "set", 1);

        await AllStop([leader]);

        Assert.Equal("unavailable", (await writing).Text("code"));
    }

    /// <summary>The only one who can promise lacks entries.</summary>
    [Fact]
    public async Task A_leader_whose_successor_cannot_be_elected_leads_again_and_answers_what_it_took()
    {
        const int Missed = 200;
        var value = new string('v', 100_000);
        var leader = await Cluster.WaitForLeader();
        var followers = Cluster.Nodes.Remove(leader);
        await using var client = await Open(leader);
        followers[0].Pause();
        await client.Pipeline(Missed, _ => new { action = "set", key = "k", value }, (_, reply) => Assert.True(reply.Succeeded()));
        followers[1].Kill();
        var writing = client.Set("k", "last");
        await HasTaken(leader, "set", Missed + 1);

        await BeginStop(leader);
        followers[0].Resume();

        Assert.True((await writing).Succeeded());
        Assert.Equal(0, await leader.WaitForExit(Patience));
    }

    /// <summary>It has no clients, so nothing but the others keeps it.</summary>
    [Fact]
    public async Task Who_takes_over_while_all_stop_stays_until_the_others_have_gone()
    {
        var leader = await Cluster.WaitForLeader();
        leader.Terminate();
        await HandsOver(leader);
        await AllStop(Cluster.Nodes.Remove(leader));
    }

    private static Task HandsOver(NodeProcess leader) => leader.WaitForOutput("gives the leadership");

    private static Func<NodeProcess, Task> Sync(Action<NodeProcess> end) => leader =>
    {
        end(leader);
        return Task.CompletedTask;
    };

    /// <summary>Tells the nodes to stop. All must be gone before one could have given up waiting for a successor.</summary>
    private async Task AllStop(IEnumerable<NodeProcess> nodes)
    {
        var began = Stopwatch.GetTimestamp();
        foreach (var node in nodes)
            node.Terminate();
        foreach (var node in Cluster.Nodes)
            Assert.Equal(0, await node.WaitForExit(Patience));
        var took = Stopwatch.GetElapsedTime(began);
        Report($"all stopped after {took.TotalMilliseconds:F0} ms");
        Assert.InRange(took, TimeSpan.Zero, HandOverLimit);
    }

    private async Task IsReplaced(Func<NodeProcess, Task> end, TimeSpan limit) => await IsReplaced(await Cluster.WaitForLeader(), end, limit);

    private async Task IsReplaced(NodeProcess leader, Func<NodeProcess, Task> end, TimeSpan limit)
    {
        await using var client = await Open(Cluster.Nodes.Last(node => node != leader));
        Assert.True((await client.Set("k", "before")).Succeeded());

        var began = Stopwatch.GetTimestamp();
        await end(leader);
        var next = await client.Ask(new { action = "set", key = "k", value = "after" }, Patience);
        var took = Stopwatch.GetElapsedTime(began);
        Report($"next write after {took.TotalMilliseconds:F0} ms");
        Assert.True(next.Succeeded(), next.ToString());
        Assert.InRange(took, TimeSpan.Zero, limit);
    }
}
