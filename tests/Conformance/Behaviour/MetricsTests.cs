using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Conformance.Behaviour;

/// <summary>What an operator's Prometheus is told.</summary>
[Collection(TunedNodeCollection.Name)]
public sealed class MetricsTests(TunedNode tuned)
{
    [Fact]
    public async Task Requests_and_what_became_of_them_are_counted_also_when_their_sheet_is_gone()
    {
        var before = await tuned.WhenUnused();
        await using (var client = await TestClient.Open(tuned.Node, Fresh.Sheet(), Fresh.Password))
        {
            for (var i = 0; i <= TunedNode.Capacity; i++)
                await client.Set($"k{i}", i);
            await client.Get("k1");
            await client.Get("k0");
            await client.Ask(new { action = "fly" });
        }

        var after = await tuned.WhenUnused();

        Assert.Equal(TunedNode.Capacity + 1, Grown("advocache_requests_total{action=\"set\"}"));
        Assert.Equal(2, Grown("advocache_requests_total{action=\"get\"}"));
        Assert.Equal(1, Grown("advocache_requests_total{action=\"unknown\"}"));
        Assert.Equal(1, Grown("advocache_refusals_total{code=\"unknown_action\"}"));
        Assert.Equal(1, Grown("advocache_refusals_total{code=\"not_found\"}"));
        Assert.Equal(1, Grown("advocache_hits_total"));
        Assert.Equal(1, Grown("advocache_misses_total"));
        Assert.Equal(1, Grown("advocache_evictions_total"));
        Assert.True(Grown("advocache_log_entries_total") > 0);
        Assert.True(Grown("advocache_commit_duration_seconds_count") > 0);
        Assert.Equal(OperatingSystem.IsLinux(), Grown("advocache_event_loop_busy_seconds_total") > 0);
        Assert.True(after.ContainsKey("advocache_event_loop_moves_total"));

        double Grown(string name) => after[name] - before.GetValueOrDefault(name);
    }

    [Fact]
    public async Task A_batch_counts_once_and_each_of_its_requests_too()
    {
        const string Get = """{"action":"get","key":"k"}""";
        var before = await tuned.WhenUnused();
        await using (var client = await TestClient.Connect(tuned.Node))
        {
            await client.Ask(new { action = "open", sheet = Fresh.Sheet(), password = Fresh.Password, subscribe = false, batches = true });
            await client.Send($"\u001e{Get}\u001e{Get}\u001e{Get}");
            await client.Send(Get);
            for (var reply = 0; reply < 4; reply++)
                await client.Reply();
        }

        var after = await tuned.WhenUnused();

        Assert.Equal(1, Grown("advocache_batches_total"));
        Assert.Equal(4, Grown("advocache_requests_total{action=\"get\"}"));

        double Grown(string name) => after[name] - before.GetValueOrDefault(name);
    }

    [Fact]
    public async Task Keys_and_their_bytes_are_told()
    {
        await tuned.WhenUnused();
        await using var client = await TestClient.Open(tuned.Node, Fresh.Sheet(), Fresh.Password);
        await client.Set("ab", "cde");

        var told = await tuned.Node.Metrics();
        Assert.Equal(1, told["advocache_keys"]);
        Assert.Equal(7, told["advocache_data_bytes"]);
    }

    [Fact]
    public async Task Every_metric_is_explained()
    {
        var explained = await File.ReadAllTextAsync(RepositoryFile.PathOf("docs", "operating.md"));

        foreach (var name in (await tuned.Node.Metrics()).Keys.Where(static name => name.StartsWith("advocache_", StringComparison.Ordinal)))
            Assert.Contains($"`{name.Split('{')[0].Replace("_bucket", "", StringComparison.Ordinal).Replace("_sum", "", StringComparison.Ordinal).Replace("_count", "", StringComparison.Ordinal)}`", explained, StringComparison.Ordinal);
    }
}
