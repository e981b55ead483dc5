using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.WebSockets;
using AdvoCache.Client.Locking;
using AdvoCache.Client.Sessions;
using AdvoCache.Client.Wire;

namespace AdvoCache.Client;

// Locks.
public sealed partial class AdvoCacheClient
{
    /// <summary>
    /// How many connections for locks are opened at once. To open one costs the node a check of the password; of thousands at once most would be given up before their turn,
    /// and come again. How many locks are held or waited for is not limited.
    /// </summary>
    private const int MaxOpeningLocks = 32;

    private static readonly TimeSpan FirstRetryDelay = TimeSpan.FromMilliseconds(20);
    private readonly ConcurrentDictionary<HeldLock, bool> _held = [];
    private readonly SemaphoreSlim _openingLocks = new(MaxOpeningLocks);
    private readonly LockConnectionPool _lockConnections;

    /// <summary>Takes a lock of this sheet, on a connection of its own.</summary>
    /// <returns>The lock; null when others held it for as long as <see cref="LockOptions.Wait"/>.</returns>
    /// <exception cref="AdvoCacheException">
    /// The client has had no connection for as long as <see cref="AdvoCacheClientOptions.RequestTimeout"/>, however long the wait may be; or attempts still fail that long after the wait.
    /// </exception>
    public async Task<HeldLock?> LockAsync(string name, LockOptions? options = null, CancellationToken token = default)
    {
        Checked.Text(name);
        if (IsDisposed)
            throw AdvoCacheException.Closed();
        using var activity = ClientMetrics.Activities.StartActivity("lock", ActivityKind.Client);
        try
        {
            return await TakeLockAsync(name, options ?? LockOptions.Default, token).ConfigureAwait(false);
        }
        catch (AdvoCacheException failure)
        {
            activity?.SetStatus(ActivityStatusCode.Error, failure.Message);
            throw;
        }
    }

    private async Task<HeldLock?> TakeLockAsync(string name, LockOptions options, CancellationToken token)
    {
        var patience = AdvoCacheClientOptions.Bounded(options.Wait);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, _closing.Token);
        var began = _options.Time.GetTimestamp();
        Exception? lastFailure = null;
        // It may have got the lock, and its node not know that it was given up.
        LockConnection? connection = null;
        for (var attempt = 0; ; attempt++)
        {
            var waited = _options.Time.GetElapsedTime(began);
            // The wait is for those that hold the lock. While no node can be reached nobody is waited for.
            if (IsCutOff)
                throw CutOff();
            if (attempt > 0 && waited > patience + _options.RequestTimeout)
                throw new AdvoCacheException(ErrorCode.Unavailable, $"The lock could not be asked for: {lastFailure?.Message}", maybe: false, cause: lastFailure);
            try
            {
                if (attempt > 0)
                    await Task.Delay(Backoff.Pause(FirstRetryDelay, attempt - 1, _options.MaxReconnectDelay), _options.Time, either.Token).ConfigureAwait(false);
                connection = (attempt == 0 ? _lockConnections.Take() : null) ?? await OpenForLockAsync(attempt, replaces: connection?.Session, either.Token).ConfigureAwait(false);
                waited = _options.Time.GetElapsedTime(began);
                var held = await LockSession.TakeAsync(connection, _lockConnections, _options, name, options, patience > waited ? patience - waited : TimeSpan.Zero, _logger, either.Token)
                    .ConfigureAwait(false);
                if (held is not null)
                    await NoteAsync(held).ConfigureAwait(false);
                return held;
            }
            catch (Exception lost) when (lost is WebSocketException or OperationCanceledException or IOException or HttpRequestException
                or AdvoCacheException { Code: ErrorCode.Unavailable or ErrorCode.RateLimited })
            {
                // A connection that is given up in the middle says so in its own way.
                token.ThrowIfCancellationRequested();
                if (IsDisposed)
                    throw AdvoCacheException.Closed();
                // Another node, and a place at the end of the queue.
                lastFailure = lost;
            }
        }
    }

    private async Task<LockConnection> OpenForLockAsync(int attempt, string? replaces, CancellationToken token)
    {
        if (!await _openingLocks.WaitAsync(_options.RequestTimeout, token).ConfigureAwait(false))
            throw new AdvoCacheException(ErrorCode.Unavailable, $"{MaxOpeningLocks} connections for locks are being opened already, and none gets through.");
        try
        {
            var (socket, at) = await Handshake.OpenAsync(NodeForLocks(attempt), _options, from: null, replaces, token).ConfigureAwait(false);
            return new(socket, at.Session, _options);
        }
        finally
        {
            _openingLocks.Release();
        }
    }

    /// <summary>First by the address that the client itself got through by: the others may be names of another network.</summary>
    private Uri NodeForLocks(int attempt) => (attempt == 0 ? _session.Via : null) ?? _session.NextNode();

    /// <summary>Until it is lost or freed.</summary>
    private async Task NoteAsync(HeldLock held)
    {
        _held[held] = true;
        held.Lost.Register(() =>
        {
            _held.TryRemove(held, out _);
            // Its owner may never dispose one that is left to run out.
            _ = held.ReleaseAsync();
        });
        if (!IsDisposed)
            return;
        await held.DisposeAsync().ConfigureAwait(false);
        throw AdvoCacheException.Closed();
    }

    private Task FreeLocksAsync() => Task.WhenAll([_lockConnections.DisposeAsync().AsTask(), .. _held.Keys.Select(static held => held.DisposeAsync().AsTask())]);
}
