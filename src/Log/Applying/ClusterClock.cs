using AdvoCache.Core;

namespace AdvoCache.Log;

/// <summary>
/// This node's reading of cluster time: its monotonic clock plus a lead. Wall clocks play no part. Each leader settles the time of its term before it stamps
/// what clients ask for, and all others follow that, also backwards (docs/adr/0085).
/// Invariant: it does not run before there is a leader, and a leader's never leaps once its term is settled.
/// </summary>
public sealed class ClusterClock
{
    private const long Stands = long.MinValue;

    private readonly Lock _gate = new();
    private readonly TimeProvider _time;
    private readonly long _start;
    private long _leadMs = Stands;
    private Moment _standsAt;

    /// <summary>The latest term whose settled time it has.</summary>
    private long _term = -1;

    public ClusterClock(TimeProvider time)
    {
        _time = time;
        _start = time.GetTimestamp();
    }

    public Moment Now => Volatile.Read(ref _leadMs) is not Stands and var lead ? new(ElapsedMs + lead) : _standsAt;

    /// <summary>Stops it at the last stamp of the log that a node has started with, until it is told another.</summary>
    internal void StandAt(Moment stamp)
    {
        lock (_gate)
        {
            _standsAt = stamp;
            Volatile.Write(ref _leadMs, Stands);
        }
    }

    /// <summary>Takes a reading that is ahead, unless the time of that term is settled.</summary>
    internal void Consider(long term, Moment reading)
    {
        lock (_gate)
        {
            if (term > _term)
                Volatile.Write(ref _leadMs, Math.Max(_leadMs, reading.Milliseconds - ElapsedMs));
        }
    }

    /// <summary>For the leader of a term: its reading is the cluster's time from now on.</summary>
    internal void Settle(long term)
    {
        lock (_gate)
            _term = Math.Max(_term, term);
    }

    /// <summary>Null: the time of that term is not settled yet, or over.</summary>
    internal Moment? NowIn(long term) => Volatile.Read(ref _term) == term ? Now : null;

    /// <summary>Learns from a reading of the settled time of a term.</summary>
    /// <param name="term">Of the leader that took it.</param>
    /// <param name="reading">It may have been on its way for long.</param>
    /// <param name="askedAtMs">The <see cref="ElapsedMs"/> at which it was asked for, if it was: the time was no later then (Cristian, Probabilistic clock synchronization, 1989).</param>
    internal void Follow(long term, Moment reading, long? askedAtMs = null)
    {
        lock (_gate)
        {
            if (term < _term)
                return;
            var (least, most) = (reading.Milliseconds - ElapsedMs, reading.Milliseconds - askedAtMs ?? long.MaxValue);
            Volatile.Write(ref _leadMs, term > _term ? least : Math.Max(least, Math.Min(_leadMs, most)));
            _term = term;
        }
    }

#if PLANTED_BUGS
    private readonly DateTimeOffset _startedAt = DateTimeOffset.UtcNow;

    internal long ElapsedMs => (long)(Planted.Has(Planted.LocalClock) ? _time.GetUtcNow() - _startedAt : _time.GetElapsedTime(_start)).TotalMilliseconds;
#else
    internal long ElapsedMs => (long)_time.GetElapsedTime(_start).TotalMilliseconds;
#endif
}
