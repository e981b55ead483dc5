using System.Net;
using System.Net.WebSockets;
using System.Text;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Client.Cluster;

/// <summary>Passes messages on, but for the first of the node that contains a text: then it closes both sides with 1001, as Caddy does when it is reloaded.</summary>
internal sealed class ReloadingProxy : IDisposable
{
    private readonly HttpListener _listener = new();
    private readonly Uri _node;
    private volatile string? _reloadsAt;

    internal ReloadingProxy(Uri node, string reloadsAt)
    {
        (_node, _reloadsAt) = (node, reloadsAt);
        _listener.Prefixes.Add($"http://{Address.Authority}/");
        _listener.Start();
        _ = AcceptAsync();
    }

    internal Uri Address { get; } = new($"ws://127.0.0.1:{FreePorts.Take()}/ws");

    public void Dispose() => _listener.Close();

    private async Task AcceptAsync()
    {
        while (true)
            _ = ServeAsync(await _listener.GetContextAsync());
    }

    private async Task ServeAsync(HttpListenerContext context)
    {
        using var client = (await context.AcceptWebSocketAsync(subProtocol: null)).WebSocket;
        using var node = new ClientWebSocket();
        await node.ConnectAsync(_node, default);
        await RelayAsync(client, node);
    }

    private async Task RelayAsync(WebSocket client, ClientWebSocket node)
    {
        var asking = PassAsync(client, node, until: null);
        if (await Task.WhenAny(asking, PassAsync(node, client, _reloadsAt)) == asking)
            return;
        _reloadsAt = null;
        await node.CloseAsync(WebSocketCloseStatus.EndpointUnavailable, "", default);
        await client.CloseOutputAsync(WebSocketCloseStatus.EndpointUnavailable, "", default);
        await asking;
    }

    private static async Task PassAsync(WebSocket from, WebSocket to, string? until)
    {
        var bytes = new byte[4096];
        while (await from.ReceiveAsync(bytes, default) is { MessageType: WebSocketMessageType.Text } part)
        {
            if (until is not null && Encoding.UTF8.GetString(bytes, 0, part.Count).Contains(until, StringComparison.Ordinal))
                return;
            await to.SendAsync(bytes.AsMemory(0, part.Count), part.MessageType, part.EndOfMessage, default);
        }
    }
}
