using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Conformance.Behaviour;

[Collection(ThreeNodesCollection.Name)]
public sealed class BackpressureTests(ThreeNodes three)
{
    [Fact]
    public async Task A_writer_is_slowed_for_many_clients_that_are_behind_at_another_node()
    {
        var (sheet, value) = (Fresh.Sheet(), new string('x', 500_000));
        var (theirs, its) = (three.Cluster.Nodes[0], three.Cluster.Nodes[1]);
        await using var writer = await TestClient.Open(its, sheet, Fresh.Password);
        var readers = await Task.WhenAll(Enumerable.Range(0, 16).Select(_ => RawWebSocket.Open(theirs, sheet, Fresh.Password)));
        try
        {
            Array.ForEach(readers, static reader => reader.StopReading());
            var before = await Pauses();
            await Eventually.Until("the writer pauses", async () =>
            {
                Assert.True((await writer.Set("k", value)).Succeeded());
                return await Pauses() > before;
            });
            Assert.True((await writer.Set("k", 1)).Succeeded());
        }
        finally
        {
            foreach (var reader in readers)
                await reader.DisposeAsync();
        }

        async Task<double> Pauses() => (await its.Metrics())["advocache_writer_pauses_total"];
    }
}
