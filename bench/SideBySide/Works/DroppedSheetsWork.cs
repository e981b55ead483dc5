using AdvoCache.Bench.Report;
using AdvoCache.Bench.Systems;

namespace AdvoCache.Bench.Works;

/// <summary>Busy tenants leave together, and their sheets are dropped when they have lingered. How long does another tenant's slowest set wait?</summary>
internal static class DroppedSheetsWork
{
    private static readonly RequestWork Tenants = new("set", 64, 1, 100);

    /// <summary>Long enough to fill the nodes' history of changes at 40,000 sets a second.</summary>
    private static readonly Meter Filling = new(TimeSpan.Zero, TimeSpan.FromSeconds(10));
    private static readonly Meter Counting = new(TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(3));

    internal static async Task MeasureAsync(AdvoCacheTarget target, Results results)
    {
        target.Settings["ADVO_SHEET_LINGER_SECONDS"] = "2";
        await target.StartAsync();
        Tenants.Measure(target, Filling);
        var sample = QuietTenant.Measure(target, Counting);
        if (sample.Failures > 0 || (await target.LeaderStatusAsync()).GetProperty("sheets").GetInt32() > QuietTenant.Sheets)
            throw new IOException($"{target.Name}: sets were refused, or the sheets were not dropped.");
        results.Add($"slowest set while {Tenants.Connections} busy sheets are dropped", target.Name, sample.Slowest, "ms");
    }
}
