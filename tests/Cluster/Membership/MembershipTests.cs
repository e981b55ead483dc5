using System.Collections.Immutable;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using AdvoCache.Tests.Cluster.Lab;
using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster.Membership;

/// <summary>Members come, go and move while clients write.</summary>
public sealed class MembershipTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const string Sheet = "team";
    private const string Password = "correct horse";

    private readonly ScratchFolder _folder = new();
    private readonly List<NodeProcess> _nodes = [];
    private int _written;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var node in _nodes)
        {
            output.WriteLine(node.Output);
            await node.DisposeAsync();
        }
        _folder.Dispose();
    }

    [Fact]
    public async Task One_node_grows_to_three_and_then_does_without_the_first()
    {
        var (n1, n2, n3) = (Plan("n1"), Plan("n2"), Plan("n3"));
        var first = Start(n1, n1);
        await first.WaitUntilReady();
        await Write(first);

        var second = await Join(n2, first, n1, n2, n3);
        await Write(second);
        var third = await Join(n3, first, n1, n2, n3);
        await Write(third);

        await AssertEqual(first, second, third);
        first.Kill();
        await Write(third);
        await AssertHasAll(second);
    }

    [Fact]
    public async Task A_dead_node_is_replaced_by_a_new_one()
    {
        var (n1, n2, n3, n4) = (Plan("n1"), Plan("n2"), Plan("n3"), Plan("n4"));
        var nodes = await StartThree(n1, n2, n3);
        await Write(nodes[0]);
        nodes[2].Kill();

        Assert.Equal(HttpStatusCode.Conflict, (await Ask(HttpMethod.Post, n4.Text)).Status); // four are too many
        await Change(HttpMethod.Delete, "n3");
        var fourth = await Join(n4, nodes[0], n1, n2, n4);
        await Write(fourth);

        await AssertEqual(nodes[0], nodes[1], fourth);
        // The one that was removed comes back and has no part in it.
        nodes[2].Start();
        nodes[0].Kill();
        await Write(fourth);
        await AssertHasAll(nodes[1]);
        await AssertStops(nodes[2], "was removed from the cluster");
    }

    [Fact]
    public async Task A_dead_node_is_replaced_under_its_name_and_cannot_come_back()
    {
        var (n1, n2, n3) = (Plan("n1"), Plan("n2"), Plan("n3"));
        var nodes = await StartThree(n1, n2, n3);
        await Write(nodes[0]);
        nodes[2].Kill();

        var elsewhere = Plan("n3", "n3b");
        await Change(HttpMethod.Post, elsewhere.Text);
        var third = Start(elsewhere, n1, n2, elsewhere);
        await third.WaitUntilReady();
        await Write(third);
        nodes[2].Start();
        nodes[0].Kill();
        await Write(third);

        await AssertHasAll(nodes[1]);
        await AssertStops(nodes[2], "was replaced by another node of that name");
    }

    [Fact]
    public async Task A_node_moves_to_another_address_with_its_data()
    {
        var (n1, n2, n3) = (Plan("n1"), Plan("n2"), Plan("n3"));
        var nodes = await StartThree(n1, n2, n3);
        await Write(nodes[0]);
        await nodes[2].Stop();

        var moved = Plan("n3");
        await Change(HttpMethod.Post, moved.Text);
        var third = Start(moved, n1, n2, moved);
        await third.WaitUntilReady();

        await Write(third);
        await AssertEqual(nodes[0], nodes[1], third);
        (await Leader()).Kill();
        await Write(nodes.Append(third).First(node => node.IsRunning));
        await using var client = await TestClient.Connect(nodes.Append(third).First(node => node.IsRunning));
        var open = await client.Ask(new { action = "open", sheet = Sheet, password = Password });
        Assert.Contains(moved.ClientUrl, open.GetProperty("nodes").EnumerateArray().Select(static url => url.GetString()));
    }

    [Fact]
    public async Task A_node_that_was_removed_stops_and_does_not_start_again()
    {
        var (n1, n2, n3) = (Plan("n1"), Plan("n2"), Plan("n3"));
        var nodes = await StartThree(n1, n2, n3);
        var leader = await Leader();
        var removed = nodes.First(node => node != leader);

        await Change(HttpMethod.Delete, removed.Name);
        await AssertStops(removed, "was removed from the cluster");
        removed.Start();
        await AssertStops(removed, "was removed from the cluster");
    }

    [Fact]
    public async Task A_founder_that_was_removed_does_not_pass_for_a_new_member_of_its_name()
    {
        var (n1, n2, n3) = (Plan("n1"), Plan("n2"), Plan("n3"));
        var nodes = await StartThree(n1, n2, n3);
        await Write(nodes[2]);
        await nodes[2].Stop();
        await Change(HttpMethod.Delete, "n3");
        await Change(HttpMethod.Post, n3.Text);

        nodes[2].Start();

        await AssertStops(nodes[2], "was replaced by another node of that name");
    }

    [Fact]
    public async Task The_last_voter_goes_on_though_it_died_while_it_removed_the_other()
    {
        var nodes = await StartThree(Plan("n1"), Plan("n2"), Plan("n3"));
        await Change(HttpMethod.Delete, nodes.Except([await Leader()]).First().Name);
        await Eventually.Until("two are left", () => nodes.Count(static node => node.IsRunning) == 2, NodeProcess.ReadyTimeout);
        var last = await Leader();
        var other = nodes.Single(node => node.IsRunning && node != last);
        await AssertEqual(last, other);
        var applied = (await other.Status())!.Applied;
        var tables = Tables();
        // It hangs at opening this, before the new table is on its medium.
        var part = Path.Combine(last.DataDirectory, "members.part");
        using (var making = Process.Start("mkfifo", [part]))
            await making.WaitForExitAsync();

        var removing = Ask(HttpMethod.Delete, other.Name);
        // The end of its sessions comes first.
        await Eventually.Until("the other has applied its removal", async () => Tables() > tables && (await other.Status())?.Applied >= applied + 2);
        last.Kill();
        await Assert.ThrowsAsync<HttpRequestException>(() => removing);
        File.Delete(part);
        last.Start();

        await AssertStops(other, "was removed from the cluster");
        await last.WaitUntilReady();
        await Write(last);

        int Tables() => StoppedLog.Count(other.DataDirectory, last.WebSocketAddress.ToString());
    }

    /// <summary>It would refuse the newcomer its vote, and not ask for that one's.</summary>
    [Fact]
    public async Task A_voter_that_has_not_heard_of_the_new_one_elects_a_leader_with_it()
    {
        var (n1, n2, n3) = (Plan("n1"), Plan("n2"), Plan("n3"));
        var first = Start(n1, n1);
        await first.WaitUntilReady();
        var second = await Join(n2, first, n1, n2, n3);
        var third = Start(n3, n1, n2, n3);
        var forget = await JoinInTwoSteps(n3, third, witness: second);
        await Write(second);
        // The first two are a majority without the third, which is about to have the only copy.
        await AssertEqual(second, third);
        _nodes.ForEach(static node => node.Kill());
        forget();

        second.Start();
        third.Start();

        await second.WaitUntilReady();
        await AssertHasAll(second);
    }

    /// <summary>The first cannot be elected, and the newcomer would not stand.</summary>
    [Fact]
    public async Task A_new_voter_with_the_longer_log_leads_though_it_has_not_heard_of_its_vote()
    {
        var (n1, n2) = (Plan("n1"), Plan("n2"));
        var first = Start(n1, n1);
        await first.WaitUntilReady();
        var second = Start(n2, n1, n2, Plan("n3"));
        var forget = await JoinInTwoSteps(n2, second, witness: second);
        _nodes.ForEach(static node => node.Kill());
        StoppedLog.CutAtLast(first.DataDirectory, n2.ClientUrl, keep: false);
        forget();

        first.Start();
        second.Start();

        await first.WaitUntilReady();
        await Write(first);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_locks_of_a_frozen_nodes_clients_outlive_its_replacement(bool isRemovedFirst)
    {
        Planned[] plans = [Plan("n1"), Plan("n2"), Plan("n3")];
        var nodes = await StartThree(plans[0], plans[1], plans[2]);
        var leader = await Leader();
        var frozen = nodes.Last(node => node != leader);
        await using var holder = await TestClient.Open(frozen, Sheet, Password);
        await using var rival = await TestClient.Open(leader, Sheet, Password);
        Assert.True((await holder.Ask(new { action = "lock", key = "l", lock_ttl = 600 })).Succeeded());
        // Who asks for the leader is not to wait for the frozen one.
        _nodes.Remove(frozen);
        _nodes.Add(frozen);
        frozen.Pause();

        var elsewhere = Plan(frozen.Name, "elsewhere");
        if (isRemovedFirst)
            await Change(HttpMethod.Delete, frozen.Name);
        await Change(HttpMethod.Post, elsewhere.Text);
        await Start(elsewhere, [.. plans.Where(plan => plan.Name != frozen.Name), elsewhere]).WaitUntilReady();

        Assert.Equal("lock_held", (await rival.Lock("l")).Text("code"));
    }

    /// <summary>The leader would be left with a dead one as its majority.</summary>
    [Fact]
    public async Task A_living_follower_is_not_removed_while_the_other_is_dead()
    {
        var nodes = await StartThree(Plan("n1"), Plan("n2"), Plan("n3"));
        var followers = nodes.Except([await Leader()]).ToList();
        await Write(followers[0]);
        followers[0].Kill();
        await Write(followers[1]);

        Assert.Equal(HttpStatusCode.Conflict, (await Ask(HttpMethod.Delete, followers[1].Name)).Status);
        await Write(followers[1]);
    }

    /// <summary>It would be one of two then, and the first could do nothing without it.</summary>
    [Fact]
    public async Task A_member_whose_Raft_port_the_leader_does_not_reach_does_not_count()
    {
        var (n1, n2) = (Plan("n1"), Plan("n2"));
        var first = Start(n1, n1);
        await first.WaitUntilReady();
        var second = Start(n2, n1, n2, Plan("n3"));

        await Change(HttpMethod.Post, (n2 with { RaftPort = FreePorts.Take() }).Text);
        await UntilItIsNotReached(second);
        await Write(first);

        await Change(HttpMethod.Post, n2.Text);
        await second.WaitUntilReady();
        await Write(second);
        await AssertEqual(first, second);
    }

    /// <summary>It binds the port at its start, but listens only when it has been let in: Linux lets another come between.</summary>
    [LabFact]
    public async Task A_newcomer_whose_Raft_port_is_taken_names_the_port()
    {
        var (n1, n2) = (Plan("n1"), Plan("n2"));
        await Start(n1, n1).WaitUntilReady();
        var second = Start(n2, n1, n2, Plan("n3"));
        await UntilItWaits(second);
        using var stranger = new TcpListener(IPAddress.Loopback, n2.RaftPort);
        stranger.Start();

        await Change(HttpMethod.Post, n2.Text);

        Assert.Equal(1, await second.WaitForExit());
        Assert.Contains($"ADVO_MEMBERS: Raft port {n2.RaftPort} is already in use", second.Output, StringComparison.Ordinal);
    }

    /// <summary>The cluster is founded all the same, and does without the first as soon as the third leads.</summary>
    [Fact]
    public async Task A_wrong_Raft_port_in_the_settings_of_one_node_is_told_of()
    {
        var (n1, n2, n3) = (Plan("n1"), Plan("n2"), Plan("n3"));
        Start(n1, n1, n2, n3);
        Start(n2, n1, n2, n3);
        var third = Start(n3, n1 with { RaftPort = FreePorts.Take() }, n2, n3);

        await third.WaitForOutput("n1 is connected to this node, but nobody listens at its Raft port", NodeProcess.ReadyTimeout);
    }

    /// <summary>The addresses of the table count, so nobody reaches the leader. The operator has to be told.</summary>
    [Fact]
    public async Task Ports_that_only_the_settings_have_are_told_of()
    {
        var (n1, n2, n3) = (Plan("n1"), Plan("n2"), Plan("n3"));
        foreach (var node in await StartThree(n1, n2, n3))
            node.Kill();

        Planned[] moved = [n1 with { Port = FreePorts.Take() }, n2 with { Port = FreePorts.Take() }, n3 with { Port = FreePorts.Take() }];
        var nodes = moved.Select(plan => Start(plan, moved)).ToArray();

        await Eventually.Until(
            "two cannot reach the third",
            () => nodes.Count(static node => node.WholeOutput.Contains("Cannot open a link to", StringComparison.Ordinal)) == 2,
            NodeProcess.ReadyTimeout,
            () => string.Concat(nodes.Select(static node => node.Output)));
        await Task.WhenAll(nodes.Select(static node => node.WaitForOutput("The settings name other members")));
    }

    /// <summary>As from a backup, on other machines.</summary>
    [Fact]
    public async Task A_cluster_starts_over_at_other_addresses()
    {
        var (n1, n2, n3) = (Plan("n1"), Plan("n2"), Plan("n3"));
        var nodes = await StartThree(n1, n2, n3);
        await Write(nodes[0]);
        await AssertEqual(nodes);
        foreach (var node in nodes)
            node.Kill();

        var (one, two, three) = (Plan("n1"), Plan("n2", "n2 anew"), Plan("n3", "n3 anew"));
        var first = Create(one, one, two, three);
        Assert.Equal(0, await first.Run("recover"));
        first.Start();
        var others = new[] { Start(two, one, two, three), Start(three, one, two, three) };

        await Task.WhenAll(others.Append(first).Select(static node => node.WaitUntilReady()));
        await AssertHasAll(others[1]);
        first.Kill();
        await Write(others[0]);
    }

    [Fact]
    public async Task A_node_alone_has_the_address_that_its_settings_say()
    {
        var first = Plan("n1");
        await Start(first, first).WaitUntilReady();
        await _nodes[0].Stop();

        var moved = Plan("n1");
        var node = Start(moved, moved);
        await node.WaitUntilReady();
        await using var client = await TestClient.Connect(node);

        var open = await client.Ask(new { action = "open", sheet = Sheet, password = Password });
        Assert.Equal([moved.ClientUrl], open.GetProperty("nodes").EnumerateArray().Select(static url => url.GetString()));
    }

    [Theory]
    [InlineData(null, HttpStatusCode.Unauthorized)]
    [InlineData("another token of the operator", HttpStatusCode.Unauthorized)]
    public async Task A_stranger_changes_nothing(string? token, HttpStatusCode expected)
    {
        var n1 = Plan("n1");
        var first = Start(n1, n1);
        await first.WaitUntilReady();

        Assert.Equal(expected, (await Ask(HttpMethod.Post, Plan("n2").Text, token)).Status);
        Assert.Equal(expected, (await Ask(HttpMethod.Get, "", token)).Status);
        Assert.Equal(HttpStatusCode.BadRequest, (await Ask(HttpMethod.Post, "n2=nonsense")).Status);
        Assert.Equal(1, (await Ask(HttpMethod.Get, "")).Body.GetProperty("members").GetArrayLength());
    }

    /// <summary>It was away when it lost its part in the cluster, so its log does not tell it.</summary>
    private static async Task AssertStops(NodeProcess removed, string why)
    {
        Assert.NotEqual(0, await removed.WaitForExit(NodeProcess.ReadyTimeout));
        Assert.Contains(why, removed.WholeOutput, StringComparison.Ordinal);
    }

    private async Task<NodeProcess> Join(Planned newcomer, NodeProcess writer, params Planned[] members)
    {
        var joining = Start(newcomer, members);
        await UntilItWaits(joining);
        await Change(HttpMethod.Post, newcomer.Text);
        await Write(writer);
        await joining.WaitUntilReady();
        await Eventually.Until(
            $"{newcomer.Name} counts",
            async () => (await Ask(HttpMethod.Get, "")).Body.GetProperty("members").EnumerateArray().All(static member => member.Text("role") == "voter"),
            NodeProcess.ReadyTimeout,
            () => joining.Output);
        return joining;
    }

    /// <summary>Gives what makes the stopped witness one that has the newcomer's vote in its log, but does not know that it is committed.</summary>
    private async Task<Action> JoinInTwoSteps(Planned newcomer, NodeProcess joining, NodeProcess witness)
    {
        await Change(HttpMethod.Post, (newcomer with { RaftPort = FreePorts.Take() }).Text);
        await UntilItIsNotReached(joining);
        var file = Path.Combine(witness.DataDirectory, "members");
        var before = await File.ReadAllTextAsync(file);
        Assert.Contains("joining", before, StringComparison.Ordinal);
        await Change(HttpMethod.Post, newcomer.Text);
        await joining.WaitUntilReady();
        return () =>
        {
            File.WriteAllText(file, before);
            StoppedLog.CutAtLast(witness.DataDirectory, newcomer.ClientUrl, keep: true);
        };
    }

    private static Task UntilItIsNotReached(NodeProcess newcomer) => Eventually.Until(
        $"{newcomer.Name} says why it does not count",
        async () => await newcomer.Status() is { WaitsFor: { } reason } && reason.Contains("does not reach its Raft port", StringComparison.Ordinal),
        NodeProcess.ReadyTimeout,
        () => newcomer.Output);

    private static Task UntilItWaits(NodeProcess newcomer) => Eventually.Until(
        $"{newcomer.Name} waits to be let in",
        async () => await newcomer.Status() is { WaitsFor: not null },
        NodeProcess.ReadyTimeout,
        () => newcomer.Output);

    private async Task<NodeProcess[]> StartThree(Planned n1, Planned n2, Planned n3)
    {
        NodeProcess[] nodes = [Start(n1, n1, n2, n3), Start(n2, n1, n2, n3), Start(n3, n1, n2, n3)];
        await Task.WhenAll(nodes.Select(static node => node.WaitUntilReady()));
        return nodes;
    }

    private NodeProcess Start(Planned plan, params Planned[] members)
    {
        var node = Create(plan, members);
        node.Start();
        return node;
    }

    private NodeProcess Create(Planned plan, params Planned[] members)
    {
        var node = new NodeProcess(new()
        {
            Name = plan.Name,
            Port = plan.Port,
            Members = string.Join(',', members.Select(static member => member.Text)),
            DataDirectory = _folder.Child(plan.Folder),
            Variables = ImmutableDictionary<string, string>.Empty
                .Add("ADVO_CLUSTER_SECRET", "the secret of the tests")
                .Add("ADVO_ADMIN_TOKEN", Admin.Token)
                .Add("ADVO_SHEET_LINGER_SECONDS", "600"),
        });
        _nodes.Add(node);
        return node;
    }

    private Planned Plan(string name, string? folder = null) => new(name, folder ?? name, FreePorts.Take(), FreePorts.Take());

    private async Task Change(HttpMethod method, string what)
    {
        var answer = await Ask(method, what);
        Assert.True(answer.Status == HttpStatusCode.OK, answer.Body.ToString());
    }

    private async Task<(HttpStatusCode Status, JsonElement Body)> Ask(HttpMethod method, string what, string? token = Admin.Token)
        => await Admin.Ask(await Leader(), method, what, token);

    private Task<NodeProcess> Leader() => Eventually.Get(
        "there is a leader",
        async () =>
        {
            foreach (var node in _nodes.Where(static node => node.IsRunning))
            {
                if (await node.Status() is { IsLeader: true })
                    return node;
            }
            return null;
        },
        NodeProcess.ReadyTimeout);

    private async Task Write(NodeProcess node)
    {
        await using var client = await TestClient.Open(node, Sheet, Password);
        for (var end = _written + 100; _written < end; _written++)
        {
            var reply = await client.Set($"k{_written}", _written);
            Assert.True(reply.Succeeded(), reply.ToString());
        }
    }

    private async Task AssertHasAll(NodeProcess node)
    {
        await using var client = await TestClient.Open(node, Sheet, Password);
        for (var i = 0; i < _written; i++)
            Assert.Equal(i, (await client.Get($"k{i}")).Number("value"));
    }

    private static Task AssertEqual(params NodeProcess[] nodes) => Eventually.Until(
        "all nodes have the same state",
        async () =>
        {
            var all = await Task.WhenAll(nodes.Select(static node => node.Status(digest: true)));
            if (all.DistinctBy(static status => status?.Applied).Count() > 1)
                return false;
            Assert.Single(all.Select(static status => status?.Digest).Distinct());
            return true;
        },
        NodeProcess.ReadyTimeout);

    private sealed record Planned(string Name, string Folder, int Port, int RaftPort)
    {
        internal string ClientUrl => $"ws://127.0.0.1:{Port}/ws";

        internal string Text => $"{Name}=127.0.0.1:{RaftPort}|{ClientUrl}";
    }
}
