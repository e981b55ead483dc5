using AdvoCache.Client;
using AdvoCache.Extensions.Caching;
using AdvoCache.Extensions.FusionCache;
using AdvoCache.Tests.Extensions.Caching.Nodes;
using AdvoCache.Tests.Support;
using ZiggyCreatures.Caching.Fusion;

namespace AdvoCache.Tests.Extensions.Caching.Fusion;

/// <summary>FusionCache when the whole cluster is away. It waits for a lock without end by default, but only for those that hold it.</summary>
public sealed class NoClusterTests
{
    [Fact]
    public async Task The_factory_runs_without_a_lock_when_nobody_can_be_asked_for_one()
    {
        var sheet = NodeFixture.NewName();
        await using var node = await RelayedNode.StartAsync();
        await using var process = await FusionProcess.StartAsync(NodeFixture.OptionsFor(node.Relayed, sheet) with
        {
            RequestTimeout = TimeSpan.FromMilliseconds(500),
            MaxReconnectDelay = TimeSpan.FromMilliseconds(50),
        });
        await process.Cache.SetAsync("known", "value");
        node.Relay.Cut();
        await Eventually.Until("it is cut off", () => process.Client.State == ConnectionState.Reconnecting);

        Assert.Equal("value", await process.Cache.GetOrSetAsync<string>("known", static _ => throw new InvalidOperationException("It is there.")));
        Assert.Equal("made", await process.Cache.GetOrSetAsync<string>("cold", static _ => Task.FromResult("made")).AsTask().WaitAsync(Eventually.DefaultTimeout));
        await process.Cache.SetAsync("known", "newer").AsTask().WaitAsync(Eventually.DefaultTimeout);
        await process.Cache.RemoveAsync("known").AsTask().WaitAsync(Eventually.DefaultTimeout);
    }

    [Fact]
    public async Task A_value_that_could_not_be_removed_is_not_read_again()
    {
        await using var node = await RelayedNode.StartAsync();
        await using var process = await FusionProcess.StartAsync(NodeFixture.OptionsFor(node.Relayed, NodeFixture.NewName()) with { RequestTimeout = TimeSpan.FromSeconds(2) });
        await process.Cache.SetAsync("k", "old");
        node.Relay.Cut();
        await Eventually.Until("it is cut off", () => process.Client.State == ConnectionState.Reconnecting);

        await process.Cache.RemoveAsync("k");

        Assert.Equal("new", await process.Cache.GetOrSetAsync<string>("k", static _ => Task.FromResult("new")));
    }

    [Fact]
    public async Task A_value_that_could_not_be_removed_while_reads_were_refused_is_not_read_afterwards()
    {
        await using var node = await RelayedNode.StartAsync();
        await using var client = AdvoCacheClient.Start(NodeFixture.OptionsFor(node.Relayed, "sheet") with { RequestTimeout = TimeSpan.FromSeconds(2), DisconnectedReads = DisconnectedReads.Fail });
        await client.WaitUntilLoadedAsync().WaitAsync(NodeProcess.ReadyTimeout);
        await using var cache = new AdvoCacheDistributedCache(client, new()) { Superseded = new(client) };
        await cache.SetAsync("k", [1], new());
        node.Relay.Cut();
        await Eventually.Until("it is cut off", () => client.State == ConnectionState.Reconnecting);

        await Assert.ThrowsAsync<AdvoCacheException>(() => cache.RemoveAsync("k"));
        node.Relay.Mend();
        await Eventually.Until("it is back", () => client.State == ConnectionState.Connected);

        Assert.Null(await cache.GetAsync("k"));
    }

    [Fact]
    public async Task A_limit_of_the_callers_own_counts_when_nobody_can_be_asked_for_a_lock()
    {
        await using var client = AdvoCacheClient.Start(NodeFixture.OptionsFor(new Uri($"ws://127.0.0.1:{FreePorts.Take()}/ws"), "sheet"));
        var locker = new AdvoCacheDistributedLocker(client);

        var none = await locker.AcquireLockAsync("cache", "", "", "k", "lock", TimeSpan.FromMilliseconds(50), null, CancellationToken.None).AsTask().WaitAsync(Eventually.DefaultTimeout);

        Assert.Null(none);
    }
}
