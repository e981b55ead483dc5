using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace AdvoCache.Log;

/// <summary>
/// Makes local reads linearizable. All reads that wait at a moment share one confirmation: the leader proves that it still leads and
/// tells how far the log may have been committed, and this node waits until it has applied as much.
/// A read joins only a confirmation that has not begun, so it sees every change acknowledged before it. Nearby the next begins when the last has ended; on a
/// long way several are on it.
/// </summary>
internal sealed class ReadBarrier(ReplicatedStore store, Func<IReadRoute?> route, Func<bool> isNear, TimeProvider time, TimeSpan timeout, ILogger logger)
{
    private const int MaxUnderWay = 4;
    private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(10);

    private readonly Lock _gate = new();
    private readonly WorkSignal _wanted = new();
    private readonly SemaphoreSlim _slots = new(MaxUnderWay);
    private readonly List<ReadGroup> _underWay = new(MaxUnderWay);
    private readonly Deadlines _deadlines = new(timeout, time);
    private ReadGroup? _next;
    private ReadGroup? _last;
    private bool _isClosed;
    private bool _isOver;
    private long _confirmations;

    /// <summary>How often a majority has confirmed reads so far.</summary>
    internal long Confirmations => Volatile.Read(ref _confirmations);

    /// <summary>Completes when a read of this node's store is linearizable; false when no majority confirmed it in time.</summary>
    /// <param name="gets">How many the caller answers then; null: it does something that may take longer.</param>
    internal ValueTask<bool> PassAsync(int? gets = null) => JoinAsync(gets, isProbe: false);

    /// <summary>The same, also while the barrier is closed.</summary>
    internal Task<bool> ProbeAsync() => JoinAsync(gets: null, isProbe: true).AsTask();

    /// <summary>Fails those who wait, and who comes until it is opened again, at once.</summary>
    internal void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            foreach (var batch in _underWay)
                batch.Answer(false);
            _next?.Answer(false);
            _next = null;
        }
    }

    internal void Open()
    {
        lock (_gate)
            _isClosed = false;
    }

    internal async Task RunAsync(CancellationToken token)
    {
        try
        {
            while (true)
            {
                await _wanted.WaitAsync(token);
                await _slots.WaitAsync(token);
                var confirming = ConfirmAsync(token);
                if (isNear())
                    await confirming;
                else
                    _ = confirming.AsTask();
            }
        }
        finally
        {
            lock (_gate)
            {
                _isOver = token.IsCancellationRequested;
                _next?.Answer(false);
                _next = null;
            }
        }
    }

    private ValueTask<bool> JoinAsync(int? gets, bool isProbe)
    {
        ValueTask<bool> passed;
        lock (_gate)
        {
            if (_isOver || (_isClosed && !isProbe))
                return new(false);
            passed = (_next ??= new(_last, time)).JoinAsync(gets);
        }
        _wanted.Raise();
        return passed;
    }

    /// <summary>Confirms the reads that wait now.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask ConfirmAsync(CancellationToken token)
    {
        ReadGroup? batch;
        lock (_gate)
        {
            (batch, _next) = (_next, null);
            if (batch is not null)
                _underWay.Add(_last = batch);
        }
        var passed = false;
        try
        {
            passed = batch is not null && await TryConfirmAsync(token);
        }
        finally
        {
            lock (_gate)
            {
                if (batch is not null)
                    _underWay.Remove(batch);
            }
            batch?.Answer(passed);
            _slots.Release();
        }
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<bool> TryConfirmAsync(CancellationToken token)
    {
        using var deadline = _deadlines.Begin(token);
        while (!deadline.Token.IsCancellationRequested)
        {
            try
            {
                if (route() is { } open)
                {
                    var entry = await open.ConfirmReadAsync(deadline.Token);
                    // It may not be committed yet. If the next leader drops it instead, nobody is to wait for it.
                    await store.WaitForEntryAsync(entry, deadline.Token).WaitAsync(open.Closed);
                    Interlocked.Increment(ref _confirmations);
                    return true;
                }
            }
            catch (OperationCanceledException)
            {
                // The deadline, or the route closed: the loop decides.
            }
            catch (RouteClosedException)
            {
                // There will be another.
            }
            catch (Exception failure)
            {
                logger.Unexpected(failure, "a read confirmation");
            }
            await Task.Delay(RetryAfter, time, CancellationToken.None);
        }
        return false;
    }
}

/// <summary>A way to the leader for reads.</summary>
internal interface IReadRoute
{
    /// <summary>Cancelled when it leads there no more.</summary>
    CancellationToken Closed { get; }

    /// <summary>The Raft entry that a read has to see, confirmed by a majority after this call began.</summary>
    /// <param name="token">Not to be kept: afterwards it serves another confirmation.</param>
    ValueTask<long> ConfirmReadAsync(CancellationToken token);
}

/// <summary>The way to the leader is gone; there will be another.</summary>
public sealed class RouteClosedException() : Exception("The way to the leader is closed.");
