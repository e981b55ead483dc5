using System.Net.WebSockets;
using System.Runtime.CompilerServices;
using AdvoCache.Client.Wire;
using Microsoft.Extensions.Logging;

namespace AdvoCache.Client.Locking;

/// <summary>
/// One lock from the request to the release, on a connection that it has to itself.
/// Invariant: <see cref="IsHeld"/> is false no later than the cluster may give the lock to somebody else, by this machine's clock.
/// </summary>
internal sealed class LockSession : IAsyncDisposable
{
    private static readonly TimeSpan UnlockTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(50);

    /// <summary>A lock that came within this part of its time is taken to have been given when it was asked for.</summary>
    private const int FreshPart = 6;

    private readonly LockConnection _connection;
    private readonly LockConnectionPool _pool;
    private readonly AdvoCacheClientOptions _options;
    private readonly ILogger _logger;
    private readonly string _name;
    private readonly CancellationTokenSource _lost = new();
    private readonly CancellationTokenSource _ending = new();
    private readonly CancellationTokenRegistration _onBreak;
    private Task _renewing = Task.CompletedTask;

    /// <summary>Zero while it has no lock.</summary>
    private TimeSpan _lasts;

    /// <summary>When the lock, or its last renewal, was asked for.</summary>
    private long _since;
    private int _isDisposed;

    private LockSession(LockConnection connection, LockConnectionPool pool, AdvoCacheClientOptions options, ILogger logger, string name)
    {
        _connection = connection;
        _pool = pool;
        _options = options;
        _logger = logger;
        _name = name;
        Lost = _lost.Token;
        _onBreak = connection.Ended.Register(() => _ = LoseAsync(_ending.IsCancellationRequested ? null : "its connection broke"));
    }

    internal CancellationToken Lost { get; }

    internal bool IsHeld => !Lost.IsCancellationRequested && !_connection.Ended.IsCancellationRequested && Left > TimeSpan.Zero;

    private TimeSpan Left => _lasts - _options.Time.GetElapsedTime(Volatile.Read(ref _since));

    /// <summary>Takes the lock on a connection, which it closes in the end or gives to the pool; null: others held it all the time.</summary>
    /// <exception cref="AdvoCacheException">The node refuses for another reason, or cannot.</exception>
    internal static async Task<HeldLock?> TakeAsync(
        LockConnection connection, LockConnectionPool pool, AdvoCacheClientOptions options, string name, LockOptions how, TimeSpan wait, ILogger logger, CancellationToken token)
    {
        var session = new LockSession(connection, pool, options, logger, name);
        try
        {
            var asked = options.Time.GetTimestamp();
            var reply = await connection.AskAsync(RequestWriter.Lock(name, how.TimeToLive, wait), wait + options.RequestTimeout, token).ConfigureAwait(false);
            // Its time counts from the moment it was given. Who had to wait does not know that; the answer may have lain here while this process was frozen, and the lock be somebody else's.
            if (reply.Refusal is null && options.Time.GetElapsedTime(asked) > how.TimeToLive / FreshPart)
            {
                asked = options.Time.GetTimestamp();
                reply = await connection.AskAsync(RequestWriter.Lock(name, how.TimeToLive, TimeSpan.Zero), options.RequestTimeout, token).ConfigureAwait(false);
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
            await session.LetGoAsync(isFree: true).ConfigureAwait(false);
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
                wasHeld = (await _connection.AskAsync(RequestWriter.Unlock(_name), UnlockTimeout, CancellationToken.None).ConfigureAwait(false)).Refusal is null;
        }
        catch (Exception gone) when (gone is AdvoCacheException or WebSocketException or OperationCanceledException or IOException)
        {
            // The end of the connection frees it.
        }
        await LetGoAsync(isFree: wasHeld && _renewing.IsCompleted).ConfigureAwait(false);
        await losing.WaitAsync(UnlockTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return wasHeld;
    }

    /// <param name="isFree">The cluster has said that the connection does not have the lock, and nobody here uses it any more.</param>
    private ValueTask LetGoAsync(bool isFree)
    {
        _onBreak.Unregister();
        return isFree ? _pool.ReturnAsync(_connection) : _connection.DisposeAsync();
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
            await PauseAsync(left);
        if (!_ending.IsCancellationRequested)
            await LoseAsync("its time is over").ConfigureAwait(false);
    }

    private async Task RenewAsync(LockOptions how, long fencing)
    {
        while (true)
        {
            await PauseAsync(PauseBeforeRenewal());
            if (_ending.IsCancellationRequested)
                return;
            var asked = _options.Time.GetTimestamp();
            var left = Left;
            try
            {
                // Its answer is not called off: whoever releases the lock would take it for his own.
                var reply = left <= TimeSpan.Zero ? new() { Refusal = AdvoCacheException.NotInTime(maybe: false) }
                    : await _connection.AskAsync(RequestWriter.RefreshLock(_name, how.TimeToLive, fencing), left, CancellationToken.None).ConfigureAwait(false);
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

    /// <summary>The release ends it, without the cost of an exception.</summary>
    private ConfiguredTaskAwaitable PauseAsync(TimeSpan pause) => Task.Delay(pause, _options.Time, _ending.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>A third of the lock's time. After a refusal or a late answer, half of what is left: the other half is for the renewal.</summary>
    private TimeSpan PauseBeforeRenewal()
    {
        var left = Math.Max(Left.Ticks, 0);
        return TimeSpan.FromTicks(Math.Clamp(left / 2, Math.Min(left, ShortestPause.Ticks), _lasts.Ticks / 3));
    }

    private Task LoseAsync(string? reason)
    {
        if (_lost.IsCancellationRequested)
            return Task.CompletedTask;
        if (reason is not null)
            _logger.LockLost(reason);
        return _lost.CancelAsync();
    }
}
