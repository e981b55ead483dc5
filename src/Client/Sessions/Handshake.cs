using System.Net.WebSockets;
using System.Text.Json;
using AdvoCache.Client.Wire;

namespace AdvoCache.Client.Sessions;

/// <summary>Opens the sheet on one node.</summary>
internal static class Handshake
{
    /// <summary>A connection that has the sheet open. If it is to hear of the sheet, the content, or what was missed, is the next to be received.</summary>
    /// <exception cref="AdvoCacheException">The node refuses, or as <see cref="ErrorCode.Unavailable"/>: it cannot be used. The message names it then, and says why.</exception>
    internal static async Task<(SheetSocket Socket, OpenedAt At)> OpenAsync(Uri node, AdvoCacheClientOptions options, ResumePoint? from, string? replaces, CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(options.ConnectTimeout);
        try
        {
            return await OpenAsync(node, options, RequestWriter.Open(options, from, replaces), limit).ConfigureAwait(false);
        }
        catch (Exception failure) when (!token.IsCancellationRequested && (failure is WebSocketException or OperationCanceledException or IOException or HttpRequestException or JsonException
            or AdvoCacheException { Code: ErrorCode.Unavailable or ErrorCode.RateLimited }))
        {
            // What the outer exceptions say is that there was an error.
            var why = limit.IsCancellationRequested ? $"no answer within {options.ConnectTimeout.TotalSeconds:0.#} s" : failure.GetBaseException().Message;
            throw new AdvoCacheException(ErrorCode.Unavailable, $"{node}: {why}", cause: failure);
        }
    }

    private static async Task<(SheetSocket Socket, OpenedAt At)> OpenAsync(Uri node, AdvoCacheClientOptions options, byte[] open, CancellationTokenSource limit)
    {
        var socket = await SheetSocket.ConnectAsync(node, options.KeepAliveTimeout, limit.Token).ConfigureAwait(false);
        try
        {
            await socket.SendAsync([open], limit.Token).ConfigureAwait(false);
            return (socket, ReadReply((await socket.ReceiveAsync(limit.Token).ConfigureAwait(false)).Span));
        }
        catch
        {
            await socket.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private static OpenedAt ReadReply(ReadOnlySpan<byte> message)
    {
        if (message.IsEmpty)
            throw new AdvoCacheException(ErrorCode.Unavailable, "The node closed the connection.");
        var reply = ServerMessage.Read(message);
        return reply.Success ? new(reply.Node, reply.Leader, reply.Nodes, reply.Session) : throw reply.ToException();
    }
}

/// <summary>What a node says of itself, the others and the new session when it opens a sheet.</summary>
internal sealed record OpenedAt(string? Node, string? Leader, IReadOnlyList<string> Nodes, string? Session);
