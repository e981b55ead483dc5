using AdvoCache.Client;
using AdvoCache.Extensions.Caching.Packing;

namespace AdvoCache.Extensions.Caching.Sliding;

/// <summary>
/// Tells the cluster of the latest use of one key, whichever value that has by then: at the end of the first quarter of its sliding span, or at once if that is over.
/// Invariant: it holds no value, and brings back none that was deleted or overwritten. Moments are milliseconds of Unix time.
/// </summary>
internal sealed class Renewal(string key, Renewals all) : IDisposable
{
    private const long ShortestPauseMs = 100;

    /// <summary>Timers take no more than seven weeks at once.</summary>
    private const long LongestWaitMs = TimeSpan.MillisecondsPerDay;

    private readonly Lock _gate = new();
    private long _latestUse = long.MinValue;
    private long _wakesAt = long.MaxValue;
    private ITimer? _timer;
    private Task? _writing;
    private bool _hasEnded;

    /// <summary>Of the value that was used, until the cluster has been asked: the local copy may hide it under an own write that will fail.</summary>
    private Lifetime? _used;

    internal long LatestUse => Volatile.Read(ref _latestUse);

    /// <summary>Null: no write is on its way.</summary>
    internal Task? Writing
    {
        get
        {
            lock (_gate)
                return _writing;
        }
    }

    private long Now => all.Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Forgets the use, told or not.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _hasEnded = true;
            _timer?.Dispose();
            all.Remove(key, this);
        }
    }

    /// <summary>Notes a use of a value with this lifetime; <paramref name="told"/> is the write if one is due now. False: this has ended.</summary>
    internal bool TryNote(Lifetime lifetime, long now, out Task told)
    {
        var due = lifetime.RenewalDue;
        told = Task.CompletedTask;
        lock (_gate)
        {
            if (_hasEnded)
                return false;
            Volatile.Write(ref _latestUse, Math.Max(_latestUse, now));
            _used = lifetime;
            if (due <= now || due < _wakesAt || all.IsHurrying)
                Proceed();
            if (due <= now && _writing is not null)
                told = _writing;
            return true;
        }
    }

    /// <summary>Ends, writes or waits, by the value that the key has now.</summary>
    internal void Proceed()
    {
        lock (_gate)
        {
            if (_hasEnded || _writing is not null)
                return;
            if (ToRenew() is not { } present)
            {
                Dispose();
            }
            else if (IsDue(present))
            {
                _ = WriteAsync(present);
            }
            else
            {
                WakeAt(present.RenewalDue);
                // A timer counts from when it is set, and the quarter may have ended by then.
                if (IsDue(present))
                    Proceed();
            }
        }
    }

    /// <summary>The lifetime that the use does something for; null: there is none.</summary>
    private Lifetime? ToRenew()
    {
        var present = all.Client.TryPeekRaw(key, out var json) ? Envelope.LifetimeOf(json.Span) : null;
        return all.IsDisposed ? null : Counts(present) ? present : Counts(_used) ? _used : null;

        bool Counts(Lifetime? lifetime) => lifetime?.LivesOnBy(_latestUse, Now) is true;
    }

    private bool IsDue(Lifetime lifetime) => all.IsHurrying || lifetime.RenewalDue <= Now;

    private void WakeAt(long moment)
    {
        _wakesAt = moment;
        var wait = TimeSpan.FromMilliseconds(Math.Clamp(moment - Now, 1, LongestWaitMs));
        if (_timer is null)
            _timer = all.Time.CreateTimer(_ => Proceed(), null, wait, Timeout.InfiniteTimeSpan);
        else
            _timer.Change(wait, Timeout.InfiniteTimeSpan);
    }

    private async Task WriteAsync(Lifetime before)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _writing = done.Task;
        var mayPass = false;
        try
        {
            await RenewAsync().ConfigureAwait(false);
            lock (_gate)
                _used = null;
        }
        catch (AdvoCacheException failure)
        {
            if (!all.IsDisposed)
                all.Logger.NotRenewed(failure.Message);
            mayPass = (failure.Code is ErrorCode.Unavailable or ErrorCode.RateLimited) && all.Client.State != ConnectionState.Closed;
        }
        finally
        {
            lock (_gate)
            {
                _writing = null;
                // Whatever was committed, the local copy has: the cluster's answer came behind it.
                if (ToRenew() == before)
                    Pause(before, mayPass);
                else
                    Proceed();
            }
            done.SetResult();
        }
    }

    private async Task RenewAsync()
    {
        if (await all.Client.FetchAsync(key).ConfigureAwait(false) is not { } known || Envelope.LifetimeOf(known.Json.Span) is not { } lifetime)
            return;
        // Of several processes one writes in a quarter.
        if (all.IsDisposed || !lifetime.IsMovedBy(LatestUse) || !IsDue(lifetime))
            return;
        var renewed = lifetime.UsedAt(LatestUse);
        var how = new SetOptions { TimeToLive = renewed.TimeToLive(Now), IfVersion = known.Version, ShowAtOnce = false };
        try
        {
            await all.Client.SetRawAsync(key, Envelope.Rewrite(known.Json.Span, renewed), how).ConfigureAwait(false);
        }
        catch (AdvoCacheException lost) when (lost.Code == ErrorCode.VersionMismatch)
        {
            // Somebody wrote, renewed or deleted it in between: theirs counts.
        }
    }

    /// <summary>
    /// After a write that changed nothing. If the cause may pass, for a quarter of what the value has left, so a few times before it ends; otherwise for as long as the
    /// use counts. The next use does not wait for either.
    /// </summary>
    private void Pause(Lifetime lifetime, bool mayPass)
    {
        var now = Now;
        var pause = (lifetime.Expires.GetValueOrDefault() - now) / 4;
        WakeAt(mayPass && pause >= ShortestPauseMs ? now + pause : lifetime.UsedAt(_latestUse).Expires.GetValueOrDefault());
    }
}
