using System.Diagnostics;
using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster;

/// <summary>A cluster that goes down as a whole comes back with its sheets, within their linger.</summary>
public sealed class RestartTests(ITestOutputHelper output) : ClusterTest(output)
{
    private const int Keys = 1_000;

    [Fact]
    public async Task All_data_is_there_after_all_nodes_were_killed() => await GoDownAndUp(Kill);

    [Fact]
    public async Task All_data_is_there_after_all_nodes_were_stopped() => await GoDownAndUp(node => node.Stop());

    /// <summary>No node knows their passwords then, and one checks them all, for longer than they would linger.</summary>
    [Fact]
    public async Task Sheets_wait_while_their_passwords_do()
    {
        var linger = TimeSpan.FromSeconds(5);
        await StartOver(NodeSettings.With(("ADVO_SHEET_LINGER_SECONDS", $"{linger.TotalSeconds}"), ("ADVO_BCRYPT_COST", "11")));
        var node = Cluster.Nodes[0];
        List<TestClient> clients = [];
        for (var hashing = Stopwatch.StartNew(); hashing.Elapsed < 2 * linger;)
            clients.Add(await TestClient.Open(node, $"{Sheet}-{clients.Count}", Password));
        var sheets = clients.Count;
        await RestartAll(Kill);

        for (var number = 0; number < sheets; number++)
        {
            clients.Add(await TestClient.Connect(node));
            var reply = await clients[^1].Ask(new { action = "open", sheet = $"{Sheet}-{number}", password = Password, create = false });
            Assert.True(reply.Succeeded(), $"{number} of {sheets}: {reply}");
        }

        Assert.True((await node.Metrics())["advocache_password_wait_seconds_total"] > 1);
        await Task.WhenAll(clients.Select(static client => client.DisposeAsync().AsTask()));
    }

    private static Task Kill(NodeProcess node)
    {
        node.Kill();
        return Task.CompletedTask;
    }

    private async Task RestartAll(Func<NodeProcess, Task> end)
    {
        await Task.WhenAll(Cluster.Nodes.Select(end));
        foreach (var node in Cluster.Nodes)
            node.Start();
        await Task.WhenAll(Cluster.Nodes.Select(node => node.WaitUntilReady()));
    }

    private async Task GoDownAndUp(Func<NodeProcess, Task> end)
    {
        await using (var client = await Open(Cluster.Nodes[0]))
        {
            await client.Pipeline(Keys, i => new { action = "set", key = $"k{i}", value = i }, (_, reply) => Assert.True(reply.Succeeded()));
            await RestartAll(end);
        }

        foreach (var node in Cluster.Nodes)
        {
            await using var client = await TestClient.Connect(node);
            var data = (await client.Open(Sheet, Password)).GetProperty("data");
            Assert.Equal(Keys, data.EnumerateObject().Count());
            Assert.Equal(Keys - 1, data.Number($"k{Keys - 1}"));
        }

        await Cluster.WaitForEqualDigests();
    }
}
