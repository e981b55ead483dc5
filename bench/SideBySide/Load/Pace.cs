using System.Diagnostics;

namespace AdvoCache.Bench.Load;

/// <summary>When each of so many a second is due, beginning now, however late the last ones were taken.</summary>
internal sealed class Pace(double perSecond)
{
    private readonly double _ticksBetween = Stopwatch.Frequency / perSecond;
    private double _due;

    /// <summary>One that begins behind a timestamp instead, by a phase: a part, from 0 to 1, of the time between two.</summary>
    internal static Pace From(long timestamp, double perSecond, double phase) => new(perSecond) { _due = timestamp + (phase * Stopwatch.Frequency / perSecond) };

    /// <summary>Takes the next that is due by now; false: none is.</summary>
    internal bool TryTake(long now, out long due)
    {
        if (_due == 0)
            _due = now;
        due = (long)_due;
        if (_due > now)
            return false;
        _due += _ticksBetween;
        return true;
    }

    internal TimeSpan UntilNext(long now) => TimeSpan.FromSeconds((_due - now) / Stopwatch.Frequency);
}
