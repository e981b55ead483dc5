using AdvoCache.Client;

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
}
