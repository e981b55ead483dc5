using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using AdvoCache.Client;
using AdvoCache.Extensions.Caching.Packing;
using Microsoft.Extensions.Logging;

namespace AdvoCache.Extensions.Caching.Sliding;

/// <summary>
/// Tells the cluster of uses that move a sliding expiration: once for a quarter of the sliding span, however many they are, at the end of that quarter if they come
/// within it. Of several processes one writes in a quarter; what the others know of later uses goes with the next. Invariant: a renewal brings back no value
/// that was deleted or overwritten meanwhile; what waits for its quarter to end keeps no value in memory, and gives way to a newer value of its key only.
/// </summary>
internal sealed class Renewals : IDisposable, IAsyncDisposable
{
    private static readonly TimeSpan LastWords = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(100);

    /// <summary>Timers take no more than seven weeks at once.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromDays(1);

    private readonly AdvoCacheClient _client;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;

    /// <summary>By the bytes of the stored value, as the client holds them: with a new value the notes on the old one go.</summary>
    private readonly ConditionalWeakTable<byte[], Uses> _uses = [];

    /// <summary>Those whose renewal waits or runs, though their value may be gone.</summary>
    private readonly ConcurrentDictionary<Uses, bool> _underWay = [];

    /// <summary>What waits, by key.</summary>
    private readonly ConcurrentDictionary<string, CancellationTokenSource> _waits = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource _ending = new();
    private readonly CancellationTokenSource _hurrying = new();
    private readonly CancellationToken _end;
    private int _isDisposed;

    internal Renewals(AdvoCacheClient client, TimeProvider time, ILogger logger)
    {
        (_client, _time, _logger) = (client, time, logger);
        _end = _ending.Token;
    }

    /// <summary>May be called again: a container disposes a service once for each type that it is registered as.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
            return;
        _ending.Cancel();
        _ending.Dispose();
        _hurrying.Dispose();
    }

    /// <summary>Tells of all uses that wait for their quarter to end, if that goes fast.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Volatile.Read(ref _isDisposed) != 0)
            return;
        await _hurrying.CancelAsync().ConfigureAwait(false);
        if (_client.State == ConnectionState.Connected)
            await DrainAsync().WaitAsync(LastWords).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Dispose();
    }

    /// <summary>Notes a use. The task is that of the renewal if that is due now.</summary>
    internal Task Use(string key, ReadOnlyMemory<byte> json, Lifetime lifetime, long now)
    {
        if (!lifetime.CanSlide || _end.IsCancellationRequested || StoredValue.ArrayOf(json) is not { } value)
            return Task.CompletedTask;
        var uses = _uses.GetOrCreateValue(value);
        lock (uses)
        {
            uses.Last = Math.Max(uses.Last, now);
            // One that is over without a new value has failed, or the value is gone.
            if (uses.Renewal is null or { IsCompleted: true })
                uses.Renewal = RenewAsync(key, new(value), lifetime, uses);
            return lifetime.RenewalDue <= now ? uses.Renewal : Task.CompletedTask;
        }
    }

    /// <summary>Whether this process knows of a use, not told to the cluster yet, that makes the value live on.</summary>
    internal bool OutlivesItsEnd(ReadOnlyMemory<byte> json, Lifetime lifetime, long now)
    {
        if (!lifetime.CanSlide || StoredValue.ArrayOf(json) is not { } value || !_uses.TryGetValue(value, out var uses))
            return false;
        lock (uses)
            return !lifetime.UsedAt(uses.Last).IsOver(now);
    }

    /// <summary>One renewal may begin the next.</summary>
    private async Task DrainAsync()
    {
        while (!_underWay.IsEmpty)
            await Task.WhenAll(_underWay.Keys.Select(RenewalOf)).ConfigureAwait(false);
    }

    private async Task RenewAsync(string key, WeakReference<byte[]> value, Lifetime lifetime, Uses uses)
    {
        _underWay[uses] = true;
        try
        {
            if (Left(lifetime) > TimeSpan.Zero && !await WaitAsync(key, value, lifetime).ConfigureAwait(false))
                return;
            if (value.TryGetTarget(out var json))
                await RenewNowAsync(key, json, lifetime, uses).ConfigureAwait(false);
            CarryOn(key, lifetime, LatestOf(uses));
        }
        catch (AdvoCacheException failure)
        {
            _logger.NotRenewed(failure.Message);
            if (failure.Code == ErrorCode.Unavailable && value.TryGetTarget(out var json))
                _ = TryAgainAsync(key, json, lifetime, uses);
        }
        catch (OperationCanceledException)
        {
            // The cache is being disposed; the next process that uses the value will renew it.
        }
        finally
        {
            _underWay.TryRemove(uses, out _);
        }
    }

    /// <summary>After a quarter of what the value has left, so a few times before it ends. Who waits for the renewal does not wait for this.</summary>
    private async Task TryAgainAsync(string key, byte[] json, Lifetime lifetime, Uses uses)
    {
        var pause = TimeSpan.FromMilliseconds(lifetime.Expires.GetValueOrDefault() - _time.GetUtcNow().ToUnixTimeMilliseconds()) / 4;
        if (pause < ShortestWait || _client.State == ConnectionState.Closed || !uses.TryBeginPause())
            return;
        await Task.Delay(pause < LongestWait ? pause : LongestWait, _time, _end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        uses.EndPause();
        _ = Use(key, json, lifetime, LatestOf(uses));
    }

    private TimeSpan Left(Lifetime lifetime) => TimeSpan.FromMilliseconds(lifetime.RenewalDue - _time.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>False: a newer value of the key waits in the place of this one, which is too common for an exception. Or the cache is disposed.</summary>
    private async Task<bool> WaitAsync(string key, WeakReference<byte[]> value, Lifetime lifetime)
    {
        using var wait = CancellationTokenSource.CreateLinkedTokenSource(_end, _hurrying.Token);
        CancellationTokenSource? before = null;
        _waits.AddOrUpdate(key, wait, (_, known) =>
        {
            // A reader that was held up may come with an older value than the one that waits. Then both wait.
            before = IsPresent(key, value) ? known : null;
            return before is null ? known : wait;
        });
        try
        {
            if (before is not null)
                await before.CancelAsync().ConfigureAwait(false);
        }
        catch (ObjectDisposedException)
        {
            // It is over already.
        }
        try
        {
            while (Left(lifetime) is { } left && left > TimeSpan.Zero)
            {
                // A timer counts from when it is set, and the quarter may have ended by then.
                var timer = Task.Delay(left < LongestWait ? left : LongestWait, _time, wait.Token);
                if (Left(lifetime) <= TimeSpan.Zero)
                    break;
                await timer.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                // A process that ends tells of it at once.
                if (timer.IsCanceled)
                    return _hurrying.IsCancellationRequested && !_end.IsCancellationRequested;
            }
            return true;
        }
        finally
        {
            _waits.TryRemove(new(key, wait));
        }
    }

    private bool IsPresent(string key, WeakReference<byte[]> value) => value.TryGetTarget(out var json) && _client.TryGetRaw(key, out var stored) && stored.Span.Overlaps(json);

    private async Task RenewNowAsync(string key, byte[] json, Lifetime lifetime, Uses uses)
    {
        if (await _client.FetchAsync(key, _end).ConfigureAwait(false) is not { } known)
            return;
        try
        {
            if (known.Json.Span.SequenceEqual(json))
            {
                var renewed = lifetime.UsedAt(LatestOf(uses));
                var how = new SetOptions { TimeToLive = renewed.TimeToLive(_time.GetUtcNow().ToUnixTimeMilliseconds()), IfVersion = known.Version, ShowAtOnce = false };
                await _client.SetRawAsync(key, Envelope.Rewrite(json, renewed), how, _end).ConfigureAwait(false);
            }
        }
        catch (AdvoCacheException lost) when (lost.Code == ErrorCode.VersionMismatch)
        {
            // Somebody wrote, renewed or deleted it in between: theirs counts.
        }
    }

    /// <summary>Takes a use that is later than what the cluster knows over to the key's next value, whoever has renewed it. The local copy has that: the cluster's answer came behind it.</summary>
    private void CarryOn(string key, Lifetime before, long use)
    {
        if (_client.TryPeekRaw(key, out var stored) && Envelope.TryRead(stored.Span, out var present)
            && present.Lifetime != before && present.Lifetime.UsedAt(use).Expires > present.Lifetime.Expires)
        {
            _ = Use(key, stored, present.Lifetime, use);
        }
    }

    private static long LatestOf(Uses uses)
    {
        lock (uses)
            return uses.Last;
    }

    private static Task RenewalOf(Uses uses)
    {
        lock (uses)
            return uses.Renewal ?? Task.CompletedTask;
    }

    private sealed class Uses
    {
        private bool _pauses;

        internal long Last { get; set; }

        internal Task? Renewal { get; set; }

        /// <summary>False: another try is planned already. Without a cluster every read fails to renew.</summary>
        internal bool TryBeginPause() => !Interlocked.Exchange(ref _pauses, true);

        internal void EndPause() => Volatile.Write(ref _pauses, false);
    }
}
