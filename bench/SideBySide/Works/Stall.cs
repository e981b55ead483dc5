using AdvoCache.Bench.Load;

namespace AdvoCache.Bench.Works;

/// <summary>A round in which something took far longer than the rest, and what tells whose doing that was.</summary>
/// <param name="Slowest">In milliseconds.</param>
/// <param name="Hiccup">How long the machine or the generator stood still at least; in milliseconds.</param>
/// <param name="Counted">What the kernel counted in that round.</param>
/// <param name="Printed">What the servers logged in that round.</param>
internal sealed record Stall(double Slowest, double Hiccup, KernelCounters Counted, IReadOnlyList<string> Printed)
{
    /// <summary>Of a shorter one the hiccup meter might see less than half.</summary>
    private static readonly TimeSpan Shortest = 2 * HiccupMeter.Sleep;

    /// <summary>Under full load some systems take long for everything.</summary>
    private const int TimesTheMedian = 20;

    internal static Stall? In(Latencies latencies, TimeSpan hiccup, KernelCounters counted, IReadOnlyList<string> printed)
        => latencies.Percentile(100) is var slowest && slowest >= Shortest.TotalMilliseconds && slowest >= TimesTheMedian * latencies.Percentile(50)
            ? new(slowest, hiccup.TotalMilliseconds, counted, printed)
            : null;
}
