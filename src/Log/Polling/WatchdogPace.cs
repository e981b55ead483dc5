namespace AdvoCache.Log;

/// <summary>
/// When a loop sets the timer of its <see cref="Watchdog"/>. A timer that runs out costs a waking, so it is not set where that is usual: between sparse requests, under long rounds, and on a full machine.
/// Invariant: it runs out at most once in <see cref="FeedingsPerMiss"/> feedings, after the first few. For one thread.
/// </summary>
internal sealed class WatchdogPace
{
    /// <summary>About 20 ms. A loop that is held up more often shares full processors, and there each move costs throughput (docs/adr/0133).</summary>
    internal const int FeedingsPerMiss = 64;

    /// <summary>A thread that is in the way may hold up the loop, then its clients, and then the loop again.</summary>
    internal const int MissesAtOnce = 3;

    /// <summary>Rounds that begin sooner after the last feeding are none: to set the timer takes some microseconds.</summary>
    internal static readonly TimeSpan FeedEvery = TimeSpan.FromMicroseconds(300);

    /// <summary>After so long without a feeding the timer runs out.</summary>
    internal static readonly TimeSpan Limit = TimeSpan.FromMicroseconds(700);

    private const int MaxDebt = (MissesAtOnce + 1) * FeedingsPerMiss;

    private TimeSpan _fedAt;

    /// <summary>In feedings.</summary>
    private int _debt = MaxDebt;

    /// <summary>A round begins.</summary>
    internal bool SetsTimer(TimeSpan now)
    {
        var since = now - _fedAt;
        if (since < FeedEvery)
            return false;
        _fedAt = now;
        _debt = since > Limit ? Math.Min(_debt + FeedingsPerMiss, MaxDebt) : Math.Max(0, _debt - 1);
        return _debt < MissesAtOnce * FeedingsPerMiss;
    }
}
