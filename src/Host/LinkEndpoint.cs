using System.Net;
using AdvoCache.Host.Sockets;
using AdvoCache.Log;
using Microsoft.AspNetCore.Http.Features;

namespace AdvoCache.Host;

/// <summary><c>/node</c>, the other nodes' way in: they prove themselves on the link, before anything else is taken from them.</summary>
internal static class LinkEndpoint
{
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
        EventLoops.Prefer(context.Features.GetRequiredFeature<IDirectStream>().Stream);
    }

    private static bool IsOfThisMachine(ConnectionInfo connection)
        => connection.RemoteIpAddress is { } remote && (IPAddress.IsLoopback(remote) || remote.Equals(connection.LocalIpAddress));
}
