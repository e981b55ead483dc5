using System.Net.WebSockets;
using System.Text.Json;
using System.Threading.Channels;
using AdvoCache.Client.Sessions;
using AdvoCache.Client.Wire;
using Microsoft.Extensions.Logging;

namespace AdvoCache.Client.Locking;

/// <summary>
/// A connection for one lock: a waiting lock holds up everything behind it, and a lock lives no longer than its connection.
/// Invariant: <see cref="IsHeld"/> is false no later than the cluster may give the lock to somebody else, by this machine's clock.
/// </summary>
internal sealed class LockSession : IAsyncDisposable
{
    private static readonly TimeSpan UnlockTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(50);

    /// <summary>A lock that came within this part of its time is taken to have been given when it was asked for.</summary>
    private const int FreshPart = 6;

    private readonly SheetSocket _socket;
    private readonly AdvoCacheClientOptions _options;
    private readonly ILogger _logger;
    private readonly string _name;
    private readonly Channel<LockReply> _replies = Channel.CreateUnbounded<LockReply>();
    private readonly CancellationTokenSource _lost = new();
    private readonly CancellationTokenSource _ending = new();
    private readonly Task _receiving;
    private Task _renewing = Task.CompletedTask;

    /// <summary>Zero while it has no lock.</summary>
    private TimeSpan _lasts;

    /// <summary>When the lock, or its last renewal, was asked for.</summary>
    private long _since;
    private int _isDisposed;

    private LockSession(SheetSocket socket, AdvoCacheClientOptions options, ILogger logger, string name)
    {
        _socket = socket;
        _options = options;
        _logger = logger;
        _name = name;
        Lost = _lost.Token;
        _receiving = Task.Run(ReceiveAsync);
    }

    internal CancellationToken Lost { get; }

    internal bool IsHeld => !Lost.IsCancellationRequested && Left > TimeSpan.Zero;

    private TimeSpan Left => _lasts - _options.Time.GetElapsedTime(Volatile.Read(ref _since));

    /// <summary>Takes the lock on a connection that has the sheet open, and becomes its owner; null: others held it all the time.</summary>
    /// <exception cref="AdvoCacheException">The node refuses for another reason, or cannot.</exception>
    internal static async Task<HeldLock?> TakeAsync(
        SheetSocket socket, AdvoCacheClientOptions options, string name, LockOptions how, TimeSpan wait, ILogger logger, CancellationToken token)
    {
        var session = new LockSession(socket, options, logger, name);
        try
        {
            var asked = options.Time.GetTimestamp();
            var reply = await session.AskAsync(RequestWriter.Lock(name, how.TimeToLive, wait), wait + options.RequestTimeout, token).ConfigureAwait(false);
            // Its time counts from the moment it was given. Who had to wait does not know that; the answer may have lain here while this process was frozen, and the lock be somebody else's.
            if (reply.Refusal is null && options.Time.GetElapsedTime(asked) > how.TimeToLive / FreshPart)
            {
                asked = options.Time.GetTimestamp();
                reply = await session.AskAsync(RequestWriter.Lock(name, how.TimeToLive, TimeSpan.Zero), options.RequestTimeout, token).ConfigureAwait(false);
                if (reply.Refusal is { Code: ErrorCode.LockHeld })
                    throw new AdvoCacheException(ErrorCode.Unavailable, "The lock was given to this client while it was frozen, and is lost again.");
            }
            if (reply.Refusal is null)
            {
                session.Hold(how, reply.Token, asked);
                return session.IsHeld ? new(session, name, reply.Token) : throw new AdvoCacheException(ErrorCode.Unavailable, "The lock was lost before this client had heard of it.");
            }
            if (reply.Refusal.Code != ErrorCode.LockHeld)
                throw reply.Refusal;
            await session.DisposeAsync().ConfigureAwait(false);
            return null;
        }
        catch
        {
            await session.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    public ValueTask DisposeAsync() => new(ReleaseAsync());

    /// <summary>Frees the lock; whether the cluster confirms that it was held until then.</summary>
    internal async Task<bool> ReleaseAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
            return false;
        var wasHeld = false;
        await _ending.CancelAsync().ConfigureAwait(false);
        // Whoever hears that the lock is lost may be who disposes it; he is not waited for longer.
        await _renewing.WaitAsync(UnlockTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var isHeld = IsHeld;
        // Before the unlock: the next owner may have it long before the answer is here.
        var losing = LoseAsync(null);
        try
        {
            if (isHeld)
                wasHeld = (await AskAsync(RequestWriter.Unlock(_name), UnlockTimeout, CancellationToken.None).ConfigureAwait(false)).Refusal is null;
        }
        catch (Exception gone) when (gone is AdvoCacheException or WebSocketException or OperationCanceledException or IOException)
        {
            // The end of the connection frees it.
        }
        if (_options.LeaveOnDispose)
            await _socket.LeaveAsync(_receiving).ConfigureAwait(false);
        await _socket.DisposeAsync().ConfigureAwait(false);
        await Task.WhenAll(_receiving, losing).WaitAsync(UnlockTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return wasHeld;
    }

    private void Hold(LockOptions how, long fencing, long since)
    {
        _since = since;
        _lasts = TimeSpan.FromSeconds(Math.Max(1, Math.Ceiling(AdvoCacheClientOptions.Bounded(how.TimeToLive).TotalSeconds)));
        _renewing = Task.Run(() => how.AutoRenew ? RenewAsync(how, fencing) : RunOutAsync());
    }

    private async Task RunOutAsync()
    {
        var left = Left;
        if (left > TimeSpan.Zero)
            await Task.Delay(left, _options.Time, _ending.Token).ConfigureAwait(false);
        await LoseAsync("its time is over").ConfigureAwait(false);
    }

    private async Task RenewAsync(LockOptions how, long fencing)
    {
        while (!_ending.IsCancellationRequested)
        {
            await Task.Delay(PauseBeforeRenewal(), _options.Time, _ending.Token).ConfigureAwait(false);
            var asked = _options.Time.GetTimestamp();
            var left = Left;
            try
            {
                // Its answer is not called off: whoever releases the lock would take it for his own.
                var reply = left <= TimeSpan.Zero ? new() { Refusal = AdvoCacheException.NotInTime(maybe: false) }
                    : await AskAsync(RequestWriter.RefreshLock(_name, how.TimeToLive, fencing), left, CancellationToken.None).ConfigureAwait(false);
                if (reply.Refusal is null)
                {
                    Volatile.Write(ref _since, asked);
                    continue;
                }
                if (reply.Refusal.Code == ErrorCode.Unavailable && left > TimeSpan.Zero)
                    continue;
                await LoseAsync(reply.Refusal.Message).ConfigureAwait(false);
            }
            catch (Exception gone) when (gone is AdvoCacheException or WebSocketException or IOException)
            {
                await LoseAsync(gone.Message).ConfigureAwait(false);
            }
            return;
        }
    }

    /// <summary>A third of the lock's time. After a refusal or a late answer, half of what is left: the other half is for the renewal.</summary>
    private TimeSpan PauseBeforeRenewal()
    {
        var left = Math.Max(Left.Ticks, 0);
        return TimeSpan.FromTicks(Math.Clamp(left / 2, Math.Min(left, ShortestPause.Ticks), _lasts.Ticks / 3));
    }

    private async Task<LockReply> AskAsync(ReadOnlyMemory<byte> request, TimeSpan limit, CancellationToken token)
    {
        using var late = new CancellationTokenSource(limit, _options.Time);
        await _socket.SendAsync(request, token).ConfigureAwait(false);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, late.Token);
        try
        {
            return await _replies.Reader.ReadAsync(either.Token).ConfigureAwait(false);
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
        await LoseAsync(_ending.IsCancellationRequested ? null : "its connection broke").ConfigureAwait(false);
    }

    private void Take(ReadOnlySpan<byte> message)
    {
        var reply = ServerMessage.Read(message);
        if (reply.Kind == MessageKind.Reply)
            _replies.Writer.TryWrite(new() { Token = reply.Token, Refusal = reply.Success ? null : reply.ToException() });
    }

    private Task LoseAsync(string? reason)
    {
        if (_lost.IsCancellationRequested)
            return Task.CompletedTask;
        if (reason is not null)
            _logger.LockLost(reason);
        return _lost.CancelAsync();
    }

    private readonly record struct LockReply
    {
        internal long Token { get; init; }

        internal AdvoCacheException? Refusal { get; init; }
    }
}
