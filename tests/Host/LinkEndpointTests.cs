using System.Net;
using System.Net.WebSockets;
using Microsoft.AspNetCore.Http;

namespace AdvoCache.Tests.Host;

public sealed class LinkEndpointTests
{
    private const string Chosen = "sixteen-or-more-characters";

    [Theory]
    [InlineData("127.0.0.1", "", "10.0.0.9", false)]
    [InlineData("127.0.0.1", "", "10.0.0.1", true)]
    [InlineData("127.0.0.1", "", "::ffff:127.0.0.1", true)]
    [InlineData("127.0.0.1", Chosen, "10.0.0.9", true)]
    [InlineData("10.0.0.1", "", "10.0.0.9", true)]
    public void A_cluster_on_one_machine_without_a_secret_takes_links_from_no_other(string raftHost, string secret, string from, bool isTaken)
    {
        var members = string.Join(',', Enumerable.Range(1, 3).Select(n => $"n{n}={raftHost}:908{n}|ws://localhost:808{n}/ws"));
        var context = new DefaultHttpContext { Connection = { RemoteIpAddress = IPAddress.Parse(from), LocalIpAddress = IPAddress.Parse("10.0.0.1") } };

        Assert.Equal(isTaken, LinkEndpoint.MayBeNode(context, SettingsFolder.LoadWith(("ADVO_MEMBERS", members), ("ADVO_CLUSTER_SECRET", secret)).Settings));
    }

    [Fact]
    public async Task A_web_page_gets_no_link()
    {
        using var node = new HostProcess([("ADVO_CLUSTER_SECRET", Chosen)], "--port", "127.0.0.1:0");
        var address = new Uri($"ws://127.0.0.1:{await node.PortAsync()}/node");
        using var page = new ClientWebSocket { Options = { CollectHttpResponseDetails = true } };
        page.Options.SetRequestHeader("Origin", "https://example.org");

        await Assert.ThrowsAsync<WebSocketException>(() => page.ConnectAsync(address, default));

        Assert.Equal(HttpStatusCode.Forbidden, page.HttpStatusCode);
    }
}
