using System.Text.Json;
using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster;

/// <summary>SIGTERM, as every deployment sends it: the node ends soon, with clients still connected, and the others go on.</summary>
public sealed class StopTests(ITestOutputHelper output) : ClusterTest(output)
{
    private const string AllIsAnswered = "this node stops, reconnect to another";

    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan CutOffLimit = TimeSpan.FromSeconds(20);

    [Fact]
    public async Task A_stopped_leader_ends_soon_and_the_others_go_on() => await StopUnderClients(await Cluster.WaitForLeader());

    [Fact]
    public async Task A_stopped_follower_ends_soon_and_the_others_go_on() => await StopUnderClients(await Cluster.WaitForFollower());

    [Fact]
    public async Task A_client_that_answers_the_close_of_a_stopping_node_has_not_said_goodbye()
    {
        var stopping = await Cluster.WaitForFollower();
        await using (var client = await RawWebSocket.Open(stopping, Sheet, Password))
        {
            await client.SendText("""{"action":"set","key":"k","value":"kept"}""");
            Assert.True((await client.Receive()).Json().Succeeded());
            stopping.Terminate();
            var goodbye = await client.Receive();
            Assert.Equal((1001, AllIsAnswered), (goodbye.CloseCode, goodbye.Reason));
            await client.Close(1001);
            Assert.Equal(0, await stopping.WaitForExit(StopLimit));
        }

        await using var moved = await Open(await Cluster.WaitForLeader());
        Assert.Equal("kept", (await moved.Get("k")).Text("value"));
    }

    [Fact]
    public async Task A_stopping_leader_answers_what_it_took_and_takes_nothing_that_it_does_not_answer() =>
        await AnswersWhatItTook(await Cluster.WaitForLeader());

    [Fact]
    public async Task A_stopping_follower_answers_what_it_took_and_takes_nothing_that_it_does_not_answer() =>
        await AnswersWhatItTook(await Cluster.WaitForFollower());

    /// <summary>Its client would ask again elsewhere. The increment waits behind the dump until that is given up, and only then goes to the leader.</summary>
    [Fact]
    public async Task A_node_that_stops_with_a_write_in_doubt_does_not_say_that_it_was_not_carried_out()
    {
        var stopping = await Cluster.WaitForFollower();
        await using var client = await RawWebSocket.Open(stopping, Sheet, Password);
        // This one too, so that it finds both requests at once.
        foreach (var node in Cluster.Nodes)
            node.Pause();
        await client.SendText("""{"action":"dump"}""");
        await client.SendText("""{"action":"increment","key":"n"}""");
        stopping.Resume();
        await HasTaken(stopping, "increment", 1);

        stopping.Terminate();

        var answered = 0;
        var incoming = await client.Receive(StopLimit);
        for (; incoming.Kind == IncomingKind.Text; incoming = await client.Receive(StopLimit))
            answered++;
        Assert.True(answered == 2 || incoming.Reason != AllIsAnswered, $"{answered} answered before {incoming}");
    }

    [Fact]
    public async Task A_client_that_reads_nothing_holds_up_no_stop_and_loses_its_lock()
    {
        const int Writes = 100;
        var stopping = await Cluster.WaitForFollower();
        await using var asleep = await RawWebSocket.Open(stopping, Sheet, Password);
        await asleep.SendText("""{"action":"lock","key":"l"}""");
        Assert.True((await asleep.Receive()).Json().Succeeded());
        asleep.StopReading();
        await using (var writer = await Open(stopping))
        {
            // More than its sockets hold, and less than it is cut off for.
            var value = new string('x', 100_000);
            for (var i = 0; i < Writes; i++)
                Assert.True((await writer.Set("k", value)).Succeeded());
            Assert.False((await writer.Lock("l")).Succeeded());
        }

        stopping.Terminate();
        Assert.Equal(0, await stopping.WaitForExit(StopLimit));

        await using var next = await Open(await Cluster.WaitForLeader());
        Assert.True((await next.Lock("l")).Succeeded());
    }

    [Fact]
    public async Task The_locks_of_a_stopped_nodes_clients_are_free_when_it_is_gone_and_their_sheet_is_kept()
    {
        var stopping = await Cluster.WaitForFollower();
        await using var holder = await Open(stopping);
        Assert.True((await holder.Set("k", "kept")).Succeeded());
        Assert.True((await holder.Lock("l")).Succeeded());

        stopping.Terminate();
        Assert.Equal(0, await stopping.WaitForExit(StopLimit));

        // Sooner than the cluster gives a silent node up: the node itself has said that its clients are gone.
        await using var next = await Open(await Cluster.WaitForLeader());
        Assert.True((await next.Lock("l")).Succeeded());
        Assert.Equal("kept", (await next.Get("k")).Text("value"));
    }

    [Fact]
    public async Task The_locks_of_clients_that_left_while_it_was_cut_off_are_free_as_well()
    {
        var stopping = await Cluster.WaitForFollower();
        var others = Cluster.Nodes.Where(node => node != stopping).ToArray();
        await using var holder = await RawWebSocket.Open(stopping, Sheet, Password);
        await holder.SendText("""{"action":"lock","key":"l"}""");
        Assert.True((await holder.Receive()).Json().Succeeded());
        foreach (var other in others)
            other.Pause();
        Assert.Equal(1013, (await holder.Receive(CutOffLimit)).CloseCode);

        // Nothing can tell the log yet that the holder has gone.
        await BeginStop(stopping);
        foreach (var other in others)
            other.Resume();
        Assert.Equal(0, await stopping.WaitForExit(StopLimit));

        await using var next = await Open(await Cluster.WaitForLeader());
        Assert.True((await next.Lock("l")).Succeeded());
    }

    [Fact]
    public async Task A_node_that_stops_sends_new_clients_away_and_ends_in_time_also_when_nobody_can_take_over()
    {
        await StartOver(NodeSettings.With(NodeSettings.SlowElections));
        var stopping = await Cluster.WaitForLeader();
        var others = Cluster.Nodes.Where(node => node != stopping).ToArray();
        await using var early = await RawWebSocket.Connect(stopping);
        // The node answers the handshake before it looks whether it stops; only a reply shows that this client came in time.
        await IsAnswered(early);
        foreach (var other in others)
            other.Pause();
        await BeginStop(stopping);

        // It asks the others to take over, and they do not answer: time enough to knock.
        await using (var late = await RawWebSocket.Connect(stopping))
            Assert.Equal(1001, (await late.Receive()).CloseCode);
        await IsAnswered(early);
        await early.SendText($$"""{"action":"open","sheet":"{{Sheet}}","password":"{{Password}}"}""");
        Assert.Equal("unavailable", (await early.Receive()).Json().Text("code"));
        Assert.Equal(1001, (await early.Receive()).CloseCode);
        Assert.Equal(0, await stopping.WaitForExit(StopLimit));

        foreach (var other in others)
            other.Resume();
        await using var moved = await Open(await Cluster.WaitForLeader());
        Assert.True((await moved.Set("k", 1)).Succeeded());
    }

    [Fact]
    public async Task Followers_that_both_stop_while_their_leader_hangs_elect_one_of_themselves_and_answer_what_they_took()
    {
        var leader = await Cluster.WaitForLeader();
        var followers = Cluster.Nodes.Remove(leader);
        await using var one = await Open(followers[0]);
        await using var other = await Open(followers[1]);
        // The first look at the metrics takes longer than an election, and the stop is to come before that.
        await Task.WhenAll(followers.Select(static follower => follower.Metrics()));
        leader.Pause();
        Task<JsonElement>[] writing = [one.Set("one", 1), other.Set("other", 2)];
        await Task.WhenAll(followers.Select(static follower => HasTaken(follower, "set", 1)));

        await Task.WhenAll(followers.Select(BeginStop));

        Assert.All(await Task.WhenAll(writing), static reply => Assert.True(reply.Succeeded(), reply.ToString()));
        foreach (var follower in followers)
            Assert.Equal(0, await follower.WaitForExit(StopLimit));
    }

    private static async Task IsAnswered(RawWebSocket client)
    {
        await client.SendText("""{"action":"get"}""");
        Assert.Equal("not_open", (await client.Receive()).Json().Text("code"));
    }

    private async Task AnswersWhatItTook(NodeProcess stopping)
    {
        using var closed = new CancellationTokenSource();
        await using var client = await RawWebSocket.Open(stopping, Sheet, Password);
        var sending = Task.Run(async () =>
        {
            for (var i = 1; !closed.IsCancellationRequested; i++)
                await client.SendText($$"""{"action":"set","key":"k","value":{{i}}}""");
        });
        var answered = 0;
        var incoming = await client.Receive();
        for (; incoming.Kind == IncomingKind.Text; incoming = await client.Receive(StopLimit))
        {
            Assert.True(incoming.Json().Succeeded(), incoming.ToString());
            if (++answered == 100)
                stopping.Terminate();
        }
        await closed.CancelAsync();
        await sending;
        Assert.Equal((1001, AllIsAnswered), (incoming.CloseCode, incoming.Reason));
        Assert.Equal(0, await stopping.WaitForExit(StopLimit));

        Assert.True(answered >= 100);
        await using var moved = await Open(await Cluster.WaitForLeader());
        Assert.Equal(answered, (await moved.Get("k")).Number("value"));
    }

    private async Task StopUnderClients(NodeProcess stopping)
    {
        await using var client = await Open(stopping);
        Assert.True((await client.Set("k", "before")).Succeeded());

        stopping.Terminate();
        Assert.Equal(0, await stopping.WaitForExit(StopLimit));

        var other = await Cluster.WaitForLeader();
        await using var moved = await Open(other);
        Assert.Equal("before", (await moved.Get("k")).Text("value"));
        Assert.True((await moved.Set("k", "after")).Succeeded());

        await stopping.Restart();
        await Cluster.WaitForEqualDigests();
    }
}
