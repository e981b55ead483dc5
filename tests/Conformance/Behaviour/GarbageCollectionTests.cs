using System.Text.Json;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Conformance.Behaviour;

/// <summary>The runtime passes over a setting that it does not know, so this looks at what a node does (docs/adr/0119).</summary>
public sealed class GarbageCollectionTests
{
    private const int BudgetBytes = 4 << 20;

    /// <summary>A node of its own: large objects, as other tests make them, have another budget.</summary>
    [Fact]
    public async Task A_node_collects_every_four_mebibytes_whatever_its_processor()
    {
        await using var cluster = await TestCluster.Start(1);
        using var http = new HttpClient();
        var first = await Process();
        var last = first;
        while (last.AllocatedBytes - first.AllocatedBytes < 4 * BudgetBytes)
            last = await Process();

        // Four, or three if it began right behind one.
        Assert.InRange(last.Collections - first.Collections, 3, long.MaxValue);

        async Task<(long AllocatedBytes, long Collections)> Process()
        {
            using var status = JsonDocument.Parse(await http.GetStringAsync(new Uri(cluster.Nodes[0].HttpAddress, "status")));
            var process = status.RootElement.GetProperty("process");
            return (process.GetProperty("allocatedBytes").GetInt64(), process.GetProperty("collections").GetInt64());
        }
    }
}
