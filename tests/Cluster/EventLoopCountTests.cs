using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Cluster;

/// <summary>All other tests have as many event loops as suit the machine that they run on.</summary>
public sealed class EventLoopCountTests
{
    private const int Clients = 9;
    private const int Requests = 400;

    [Theory]
    [InlineData("0")]
    [InlineData("1")]
    [InlineData("3")]
    public async Task Clients_of_all_nodes_at_once_read_what_they_wrote(string loops)
    {
        await using var cluster = await TestCluster.Start(3, NodeSettings.With(("ADVO_EVENT_LOOPS", loops)));

        await Task.WhenAll(Enumerable.Range(0, Clients).Select(async number =>
        {
            await using var client = await TestClient.Open(cluster.Nodes[number % 3], "sheet", "password");
            var key = $"k{number}";
            var read = new List<long?>();
            await client.Pipeline(
                Requests,
                i => i % 2 == 0 ? new { action = "set", key, value = i } : new { action = "get", key },
                (_, reply) => read.Add(reply.Number("value")));
            Assert.Equal(Enumerable.Range(0, Requests).Select(static i => i % 2 == 0 ? default(long?) : i - 1), read);
        }));

        await cluster.WaitForEqualDigests();
    }

    /// <summary>A single loop answers all gets of a confirmation in a row, and writes to several clients at once. It takes only some of the replies for that: the long ones go their own way.</summary>
    [Fact]
    public async Task Tenants_that_each_wait_for_their_get_have_their_own_answers()
    {
        const int Tenants = 60;
        await using var cluster = await TestCluster.Start(3, NodeSettings.With(
            ("ADVO_EVENT_LOOPS", "1"),
            ("ADVO_BCRYPT_COST", "4"))); // the last open waits for the hashes of all others: at the usual cost, 10 s and more on a busy machine
        var tenants = await Task.WhenAll(Enumerable.Range(0, Tenants).Select(async number =>
        {
            var client = await TestClient.Open(cluster.Nodes[number % 3], $"sheet{number}", "password");
            var value = $"{number}".PadRight(number % 7 == 0 ? 5_000 : number, '.');
            Assert.True((await client.Set("k", value)).Succeeded());
            return (Client: client, Value: value);
        }));

        // In steps: a reply that stayed behind would not be taken along by later ones.
        for (var step = 0; step < 100; step++)
            await Task.WhenAll(tenants.Select(static async tenant => Assert.Equal(tenant.Value, (await tenant.Client.Get("k")).Text("value"))));

        foreach (var (client, _) in tenants)
            await client.DisposeAsync();
    }
}
