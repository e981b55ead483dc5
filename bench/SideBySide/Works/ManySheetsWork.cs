using AdvoCache.Bench.Report;
using AdvoCache.Bench.Systems;

namespace AdvoCache.Bench.Works;

/// <summary>Ten thousand tenants with five keys each set one a second, and the nodes take snapshots of all their sheets. How long do the slowest sets wait?</summary>
internal static class ManySheetsWork
{
    private const int Sheets = 10_000;

    private static readonly RequestWork Tenants = new("set", Sheets, 1, 100) { Keys = 5 * Sheets, Fills = true };

    /// <summary>Begins when the collections that follow the filling are over. Where most sets are an entry of their own, it is long enough for a snapshot of each node.</summary>
    private static readonly Meter Counting = new(TimeSpan.FromSeconds(8), TimeSpan.FromSeconds(24));

    internal static Task MeasureAsync(AdvoCacheTarget target, Results results) => MeasureAsync("10,000 sheets", target, results);

    /// <summary>The same with a comparison every second instead of every minute.</summary>
    internal static Task MeasureDigestsAsync(AdvoCacheTarget target, Results results)
    {
        target.Settings["ADVO_DIGEST_INTERVAL_SECONDS"] = "1";
        return MeasureAsync("10,000 sheets whose digests are compared", target, results);
    }

    private static async Task MeasureAsync(string what, AdvoCacheTarget target, Results results)
    {
        await target.StartAsync();
        var sample = Tenants.MeasureSteady(target, Counting, perSecond: Sheets).Unrefused();
        results.Add($"p99 of a set among {what}", target.Name, sample.P99, "ms");
        results.Add($"slowest set among {what}", target.Name, sample.Slowest, "ms");
    }
}
