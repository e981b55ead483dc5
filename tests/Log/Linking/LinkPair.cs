using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using AdvoCache.Log;

namespace AdvoCache.Tests.Log.Linking;

/// <summary>The two ends of a node link over a real socket, past their handshake.</summary>
internal static class LinkPair
{
    internal static async Task<(LinkSocket Leader, LinkSocket Follower)> OpenAsync()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        var server = await listener.AcceptTcpClientAsync();
        return (Link(server, isServer: true), Link(client, isServer: false));
    }

    private static LinkSocket Link(TcpClient end, bool isServer)
        => new(WebSocket.CreateFromStream(end.GetStream(), new WebSocketCreationOptions { IsServer = isServer })) { IsProven = true };
}
