using System.Diagnostics;
using HdrHistogram;

namespace AdvoCache.Bench.Load;

/// <summary>What was answered or heard while it counted, and how long each took; to be read after <see cref="Stop"/>. For one thread at a time.</summary>
internal sealed class Latencies
{
    private static readonly double NanosecondsPerTick = 1e9 / Stopwatch.Frequency;

    private readonly LongHistogram _nanoseconds = new(60_000_000_000, 3);
    private long _since;

    /// <summary>What was sent together and read together took the same time. It is recorded as one, because the histogram is too slow for millions of values a second.</summary>
    private (long Ticks, long Times) _run;

    internal long Count => _nanoseconds.TotalCount;

    internal long Failures { get; private set; }

    /// <summary>Whether what happens now counts.</summary>
    internal bool IsCounting { get; private set; }

    internal TimeSpan Counted { get; private set; }

    internal void Start()
    {
        _nanoseconds.Reset();
        Failures = 0;
        _since = Stopwatch.GetTimestamp();
        IsCounting = true;
    }

    internal void Stop()
    {
        Counted = Stopwatch.GetElapsedTime(_since);
        IsCounting = false;
        EndRun();
    }

    internal void Add(long ticks, bool succeeded = true)
    {
        if (!IsCounting)
            return;
        if (!succeeded)
        {
            Failures++;
            return;
        }
        if (ticks != _run.Ticks)
            EndRun();
        _run = (ticks, _run.Times + 1);
    }

    /// <summary>In milliseconds.</summary>
    internal double Percentile(double percent) => Count == 0 ? double.NaN : _nanoseconds.GetValueAtPercentile(percent) / 1e6;

    private void EndRun()
    {
        if (_run.Times > 0)
            _nanoseconds.RecordValueWithCount(Math.Clamp((long)(_run.Ticks * NanosecondsPerTick), 1, 59_000_000_000), _run.Times);
        _run = default;
    }
}
