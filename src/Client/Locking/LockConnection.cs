using System.Net.WebSockets;
using System.Text.Json;
using System.Threading.Channels;
using AdvoCache.Client.Wire;

namespace AdvoCache.Client.Locking;

/// <summary>A connection for one lock at a time: a waiting lock holds up everything behind it, and a lock lives no longer than its connection.</summary>
internal sealed class LockConnection : IAsyncDisposable
{
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(2);

    private readonly SheetSocket _socket;
    private readonly AdvoCacheClientOptions _options;
    private readonly Channel<LockReply> _replies = Channel.CreateUnbounded<LockReply>();
    private readonly CancellationTokenSource _ended = new();
    private readonly Task _receiving;

    /// <summary>Requests without an answer, or with one that leaves open what became of them.</summary>
    private int _inDoubt;

    /// <summary>Becomes the owner of a socket that has the sheet open.</summary>
    internal LockConnection(SheetSocket socket, string? session, AdvoCacheClientOptions options)
    {
        (_socket, Session, _options) = (socket, session, options);
        _receiving = Task.Run(ReceiveAsync);
    }

    /// <summary>What its node calls it.</summary>
    internal string? Session { get; }

    internal CancellationToken Ended => _ended.Token;

    /// <summary>Whether it lives, and nothing that it has asked for is still to happen or to be answered.</summary>
    internal bool IsSettled => Volatile.Read(ref _inDoubt) == 0 && !_ended.IsCancellationRequested;

    internal async Task<LockReply> AskAsync(byte[] request, TimeSpan limit, CancellationToken token)
    {
        Interlocked.Increment(ref _inDoubt);
        using var late = new CancellationTokenSource(limit, _options.Time);
        await _socket.SendAsync([request], token).ConfigureAwait(false);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, late.Token);
        try
        {
            var reply = await _replies.Reader.ReadAsync(either.Token).ConfigureAwait(false);
            if (reply.Refusal is null or { Code: ErrorCode.LockHeld })
                Interlocked.Decrement(ref _inDoubt);
            return reply;
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            throw AdvoCacheException.NotInTime(maybe: true);
        }
        catch (ChannelClosedException)
        {
            throw new AdvoCacheException(ErrorCode.Unavailable, "The connection of the lock broke.", maybe: true);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_options.LeaveOnDispose)
            await _socket.LeaveAsync(_receiving).ConfigureAwait(false);
        await _socket.DisposeAsync().ConfigureAwait(false);
        await _receiving.WaitAsync(EndTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task ReceiveAsync()
    {
        try
        {
            while (await _socket.ReceiveAsync(CancellationToken.None).ConfigureAwait(false) is { IsEmpty: false } message)
                Take(message.Span);
        }
        catch (Exception gone) when (gone is WebSocketException or OperationCanceledException or ObjectDisposedException or IOException or JsonException)
        {
            // Told below.
        }
        _replies.Writer.TryComplete();
        await _ended.CancelAsync().ConfigureAwait(false);
    }

    private void Take(ReadOnlySpan<byte> message)
    {
        var reply = ServerMessage.Read(message);
        if (reply.Kind == MessageKind.Reply)
            _replies.Writer.TryWrite(new(reply.Token, reply.Success ? null : reply.ToException()));
    }
}

/// <summary>The fencing token, or why not.</summary>
internal readonly record struct LockReply(long Token, AdvoCacheException? Refusal);
