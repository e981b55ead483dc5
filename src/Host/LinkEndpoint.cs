using System.Net;
using AdvoCache.Host.Sockets;
using AdvoCache.Log;
using Microsoft.AspNetCore.Http.Features;

namespace AdvoCache.Host;

/// <summary><c>/node</c>, the other nodes' way in: they prove themselves on the link, before anything else is taken from them.</summary>
internal static class LinkEndpoint
{
    /// <summary>For all that comes before the proof. Pings too: the framework answers each with a write, on the event loop, and tells nobody.</summary>
    private const int StrangerBytes = 2048;

    internal static async Task ServeAsync(HttpContext context, Settings settings, CacheNode node, CancellationToken stopping)
    {
        if (!context.WebSockets.IsWebSocketRequest || !settings.ClusterSecret.IsSet)
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            return;
        }
        if (!MayBeNode(context, settings))
        {
            context.Response.StatusCode = StatusCodes.Status403Forbidden;
            return;
        }
        context.Features.GetRequiredFeature<IDirectStream>().Ration(StrangerBytes);
        using var socket = await context.WebSockets.AcceptWebSocketAsync(
            new WebSocketAcceptContext { KeepAliveInterval = CacheNode.LinkKeepAliveInterval, KeepAliveTimeout = CacheNode.LinkKeepAliveTimeout });
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stopping);
        await node.ServeLinkAsync(socket, proven: () => TreatAsNode(context), ended.Token);
    }

    /// <summary>Everybody knows the secret that a cluster on one machine derives. But a web page is no node, and for such a cluster neither is another machine.</summary>
    internal static bool MayBeNode(HttpContext context, Settings settings)
        => context.Request.Headers.Origin.Count == 0
            && (IsOfThisMachine(context.Connection) || !settings.ClusterSecret.IsDerived || settings.SpansMachines);

    private static void TreatAsNode(HttpContext context)
    {
        ConnectionLimit.Keep(context);
        var direct = context.Features.GetRequiredFeature<IDirectStream>();
        direct.Ration(null);
        EventLoops.Prefer(direct.Stream);
    }

    private static bool IsOfThisMachine(ConnectionInfo connection)
        => connection.RemoteIpAddress is { } remote && (IPAddress.IsLoopback(remote) || remote.Equals(connection.LocalIpAddress));
}
