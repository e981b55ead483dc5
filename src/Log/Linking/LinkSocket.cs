using System.Buffers;
using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Runtime.CompilerServices;
using AdvoCache.Core;

namespace AdvoCache.Log;

/// <summary>
/// One end of a node link: whole binary messages over a WebSocket. One sender at a time is enforced here.
/// A WebSocket hears pongs only while somebody receives from it: who sends for long calls <see cref="ReceiveAhead"/> first.
/// </summary>
internal sealed class LinkSocket(WebSocket socket) : IDisposable
{
    /// <summary>A parcel holds at most one command over its usual size, and a command one message of a client.</summary>
    private const int MaxMessageBytes = 128 * 1024 * 1024;

    /// <summary>What a stranger may make this node keep before it has proved itself.</summary>
    private const int MaxHandshakeBytes = 1024;

    internal static readonly TimeSpan KeepAliveInterval = TimeSpan.FromSeconds(1);

    /// <summary>Pings and pongs wait in line behind megabytes in the sockets' buffers, on a slow way for seconds.</summary>
    internal static readonly TimeSpan KeepAliveTimeout = TimeSpan.FromSeconds(10);

    /// <summary>So long nothing may be heard of the other end, or get through to it. A follower's requests wait meanwhile; another connection may have a way.</summary>
    private const int SilenceMs = 2_000;

    /// <summary>Pings get in between the pieces of a message.</summary>
    private const int PieceBytes = 64 * 1024;

    private const int KeptBufferBytes = 1024 * 1024;

    /// <summary>TCP_USER_TIMEOUT of Linux: how long sent bytes may stay unacknowledged.</summary>
    private const int UserTimeout = 18;
    private const int LevelTcp = 6;

    private ArrayBufferWriter<byte> _received = new(4096);
    private readonly SemaphoreSlim _sending = new(1);
    private ArrayBufferWriter<byte>? _spare;
    private Task<ReadOnlyMemory<byte>>? _ahead;
    private long _heardAt = Environment.TickCount64;

    /// <summary>Whether the other end has shown that it knows the secret. Until then its messages have to be small.</summary>
    internal bool IsProven { get; set; }

    /// <summary>Whether no part of a message has come for a while.</summary>
    internal bool IsSilent => Environment.TickCount64 - Volatile.Read(ref _heardAt) > SilenceMs;

    /// <summary>Whether a send failed only because the link has ended, or its sender was cancelled.</summary>
    internal static bool IsOver(Exception failure) => failure is WebSocketException or OperationCanceledException or ObjectDisposedException or InvalidOperationException;

    /// <summary>Opens a link to another node and introduces this one. One of the loops serves it, if any are given.</summary>
    /// <exception cref="WebSocketException">The other side cannot be reached, or does not answer.</exception>
    /// <exception cref="InvalidDataException">The other side speaks another form.</exception>
    /// <exception cref="UnauthorizedAccessException">The other side does not know the secret.</exception>
    /// <exception cref="LinkRefusedException">The other side does not do what was asked.</exception>
    internal static async Task<LinkSocket> OpenAsync(Uri address, LinkIntroduction introduction, ReadOnlyMemory<byte> secret, CancellationToken token, EventLoops? loops = null)
    {
        using var direct = new HttpMessageInvoker(
            new SocketsHttpHandler { UseProxy = false, ConnectCallback = (context, token) => ConnectAsync(context.DnsEndPoint, loops ?? EventLoops.None, token) });
        var webSocket = new ClientWebSocket();
        webSocket.Options.KeepAliveInterval = KeepAliveInterval;
        webSocket.Options.KeepAliveTimeout = KeepAliveTimeout;
        var link = new LinkSocket(webSocket);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(LinkHandshake.Timeout);
        try
        {
            await webSocket.ConnectAsync(address, direct, limit.Token);
            await LinkHandshake.IntroduceAsync(link, introduction, secret, limit.Token);
            return link;
        }
        catch (Exception failure)
        {
            link.Dispose();
            if (limit.IsCancellationRequested && !token.IsCancellationRequested)
                throw new WebSocketException($"{address} does not answer.", failure);
            throw;
        }
    }

    public void Dispose()
    {
        socket.Abort();
        socket.Dispose();
        // The semaphore holds nothing that needs disposing, and a sender may still be waiting for it.
    }

    internal async ValueTask SendAsync(ReadOnlyMemory<byte> message, CancellationToken token)
    {
        await _sending.WaitAsync(token);
        try
        {
            for (; message.Length > PieceBytes; message = message[PieceBytes..])
            {
                await socket.SendAsync(message[..PieceBytes], WebSocketMessageType.Binary, endOfMessage: false, token);
                if (EventLoop.IsCurrent)
                    await Task.Yield(); // megabytes may follow
            }
            await socket.SendAsync(message, WebSocketMessageType.Binary, endOfMessage: true, token);
        }
        finally
        {
            _sending.Release();
        }
    }

    /// <summary>Begins a message, in the buffer of an earlier one if that is free. Any thread may.</summary>
    internal ArrayBufferWriter<byte> Begin(LinkMessage kind)
    {
        var message = Interlocked.Exchange(ref _spare, null) ?? new();
        message.ResetWrittenCount();
        new ByteWriter(message).Byte((byte)kind);
        return message;
    }

    /// <summary>Sends what <see cref="Begin"/> began, and takes the buffer back.</summary>
    internal async ValueTask SendAsync(ArrayBufferWriter<byte> message, CancellationToken token)
    {
        await SendAsync(message.WrittenMemory, token);
        Volatile.Write(ref _spare, message);
    }

    /// <summary>The same without waiting. If the link is over it is lost, and who receives from the link says why.</summary>
    internal void Post(ArrayBufferWriter<byte> message) => _ = PostAsync(message);

    /// <summary>Begins to receive the message that <see cref="ReceiveAsync"/> will answer with next.</summary>
    internal void ReceiveAhead(CancellationToken token) => _ahead = ReceiveNextAsync(token).AsTask();

    /// <summary>The next message, valid until the next call; empty when the other side closed.</summary>
    internal ValueTask<ReadOnlyMemory<byte>> ReceiveAsync(CancellationToken token)
        => Interlocked.Exchange(ref _ahead, null) is { } ahead ? new(ahead.WaitAsync(token)) : ReceiveNextAsync(token);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))] // once for each parcel
    private async ValueTask<ReadOnlyMemory<byte>> ReceiveNextAsync(CancellationToken token)
    {
        if (_received.Capacity > KeptBufferBytes)
            _received = new(4096);
        else
            _received.ResetWrittenCount();
        while (true)
        {
            var part = await socket.ReceiveAsync(_received.GetMemory(4096), token);
            if (part.MessageType == WebSocketMessageType.Close)
                return default;
            Volatile.Write(ref _heardAt, Environment.TickCount64);
            _received.Advance(part.Count);
            if (_received.WrittenCount > (IsProven ? MaxMessageBytes : MaxHandshakeBytes))
                throw new InvalidDataException("A message on the node link is too large.");
            if (part.EndOfMessage)
                return _received.WrittenMemory;
        }
    }

    /// <summary>Ends the link so that the other side still gets what was sent: cutting it off would take that back.</summary>
    internal async Task CloseAsync(string reason)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        try
        {
            await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, reason, limit.Token);
            while (!(await ReceiveAsync(limit.Token)).IsEmpty)
            {
                // Whatever it was about to say comes too late.
            }
        }
        catch (Exception gone) when (gone is WebSocketException or OperationCanceledException or ObjectDisposedException or InvalidOperationException or InvalidDataException)
        {
            // The other side is gone already.
            socket.Abort();
        }
    }

    private async Task PostAsync(ArrayBufferWriter<byte> message)
    {
        try
        {
            await SendAsync(message, CancellationToken.None);
        }
        catch (Exception gone) when (IsOver(gone))
        {
            // The link is over.
        }
    }

    private static void Prepare(Socket socket)
    {
        socket.NoDelay = true;
        if (OperatingSystem.IsLinux())
            socket.SetRawSocketOption(LevelTcp, UserTimeout, BitConverter.GetBytes(SilenceMs));
    }

    private static async ValueTask<Stream> ConnectAsync(DnsEndPoint address, EventLoops loops, CancellationToken token)
    {
        var socket = (await UnwatchedSocket.ConnectAsync(address, token, Prepare)).Socket;
        try
        {
            socket.Blocking = true; // as a NetworkStream demands, where there are no loops; nothing blocks
            var stream = loops.StreamOf(socket);
            EventLoops.Prefer(stream);
            return stream;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
