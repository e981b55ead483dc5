using AdvoCache.Client;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Client.Cluster;

public sealed class ProxyTests(SingleNodeFixture fixture) : ClientTest, IClassFixture<SingleNodeFixture>
{
    [Fact]
    public async Task A_proxy_that_goes_away_neither_ends_the_sheet_nor_has_an_increment_count_twice()
    {
        using var proxy = new ReloadingProxy(fixture.Node.WebSocketAddress, reloadsAt: "\"value\":42");
        await using var client = await AdvoCacheClient.ConnectAsync(OptionsFor([], NewSheet()) with { Nodes = [proxy.Address] });
        await client.SetAsync("n", 40);

        var failure = await Assert.ThrowsAsync<AdvoCacheException>(() => client.IncrementAsync("n", 2));

        Assert.True(failure.Maybe);
        Assert.Equal(43, await client.IncrementAsync("n"));
    }

    /// <summary>Or a write that the proxy still has could undo a later one.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Who_comes_back_ends_the_session_that_a_proxy_keeps_open(bool localCopy)
    {
        await using var node = await RelayedNode.StartAsync();
        await using var client = await AdvoCacheClient.ConnectAsync(OptionsFor([], NewSheet()) with { Nodes = [node.Relayed], LocalCopy = localCopy });

        for (var cut = 0; cut < 2; cut++)
        {
            node.Relay.CutClients();
            Assert.Equal(1, (await client.StatsAsync()).Collaborators);
        }
    }
}
