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
}
