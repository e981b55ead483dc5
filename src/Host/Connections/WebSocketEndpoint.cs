using System.Security.Cryptography;
using System.Text;
using AdvoCache.Host.Frames;
using AdvoCache.Host.Sockets;
using AdvoCache.Wire;
using Microsoft.AspNetCore.Http.Features;

namespace AdvoCache.Host.Connections;

/// <summary>
/// <c>GET /ws</c>: the WebSocket handshake (RFC 6455, section 4.2), then the connection. Done here rather than by the framework's
/// middleware because the connection reads and writes its own frames, many per system call.
/// </summary>
internal static class WebSocketEndpoint
{
    private static readonly byte[] AcceptGuid = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"u8.ToArray();

    internal static async Task ServeAsync(HttpContext context, ConnectionServices services)
    {
        if (context.Features.Get<IHttpUpgradeFeature>() is not { IsUpgradableRequest: true } upgrade || !IsWebSocketRequest(context.Request, out var accept))
        {
            await RefuseAsync(context, StatusCodes.Status400BadRequest, "this is a WebSocket endpoint\n");
            return;
        }
        if (!services.TryAdmit())
        {
            services.Counts.Refused(ErrorCode.QuotaExceeded);
            await RefuseAsync(context, StatusCodes.Status503ServiceUnavailable, "this node has as many connections as it takes\n");
            return;
        }
        try
        {
            await ServeAsync(context, upgrade, accept, services);
        }
        finally
        {
            services.Dismiss();
        }
    }

    private static async Task ServeAsync(HttpContext context, IHttpUpgradeFeature upgrade, string accept, ConnectionServices services)
    {
        ConnectionLimit.Keep(context);
        context.Response.Headers.Upgrade = "websocket";
        context.Response.Headers.Connection = "Upgrade";
        context.Response.Headers.SecWebSocketAccept = accept;
        await using var upgraded = await upgrade.UpgradeAsync();
        var direct = context.Features.GetRequiredFeature<IDirectStream>();
        var cut = new CutOff(context);
        var outbox = new Outbox(direct.Stream, services.Writers, services.OutboxLimits, cut.Abort);
        var keepAlive = new KeepAlive(outbox, cut.Abort);
        using var frames = new FrameReader(direct.Stream, direct.TakeReadAhead(), services.Settings.MaxMessageBytes, services.LargeMessages, services.MessageBuffers, outbox, keepAlive);
        var connection = new ClientConnection(services, new(frames, services.MessagesAside, TimeProvider.System), outbox, keepAlive, cut.Abort);
        cut.Connection = connection;
        services.Broadcaster.Remember(connection);
        if (services.IsStopping)
            connection.EndWith(CloseCodes.GoingAway, Refusals.StoppingReason);
        try
        {
            await connection.RunAsync();
        }
        finally
        {
            cut.IsOver = true;
        }
    }

    /// <summary>Cuts the TCP connection; nothing once the request is over, whoever still calls.</summary>
    private sealed class CutOff(HttpContext context)
    {
        private readonly IHttpRequestLifetimeFeature? _lifetime = context.Features.Get<IHttpRequestLifetimeFeature>();

        internal volatile bool IsOver;

        internal ClientConnection? Connection { get; set; }

        internal void Abort()
        {
            if (IsOver)
                return;
            try
            {
                _lifetime?.Abort();
                Connection?.WasCut();
            }
            catch (ObjectDisposedException)
            {
                // The request ended in this very moment.
            }
        }
    }

    private static bool IsWebSocketRequest(HttpRequest request, out string accept)
    {
        accept = "";
        var key = request.Headers.SecWebSocketKey.ToString();
        if (!HttpMethods.IsGet(request.Method)
            || !request.Headers.Upgrade.ToString().Contains("websocket", StringComparison.OrdinalIgnoreCase)
            || request.Headers.SecWebSocketVersion != "13"
            || key.Length != 24)
        {
            return false;
        }
#pragma warning disable CA5350 // SHA-1 is what the handshake prescribes; nothing secret is in it.
        accept = Convert.ToBase64String(SHA1.HashData([.. Encoding.ASCII.GetBytes(key), .. AcceptGuid]));
#pragma warning restore CA5350
        return true;
    }

    private static Task RefuseAsync(HttpContext context, int status, string why)
    {
        context.Response.StatusCode = status;
        context.Response.ContentType = "text/plain; charset=utf-8";
        return context.Response.WriteAsync(why);
    }
}
