using AdvoCache.Bench.Report;
using AdvoCache.Bench.Systems;

namespace AdvoCache.Bench.Works;

/// <summary>Ten thousand tenants with five keys each set or get one a second. How long do the slowest requests wait for collections, snapshots and digests?</summary>
/// <param name="Kind">What they ask.</param>
/// <param name="ComparesDigests">Every second instead of every minute.</param>
internal sealed record ManySheetsWork(string Kind, bool ComparesDigests = false)
{
    internal static readonly ManySheetsWork[] All = [new("set"), new("set", ComparesDigests: true), new("get")];

    private const int Sheets = 10_000;

    /// <summary>Begins when the collections that follow the filling are over. Where most sets are an entry of their own, it is long enough for a snapshot of each node.</summary>
    private static readonly Meter Counting = new(TimeSpan.FromSeconds(8), TimeSpan.FromSeconds(24));

    internal string Name => $"{Kind} among 10,000 sheets{(ComparesDigests ? " whose digests are compared" : "")}";

    internal async Task MeasureAsync(AdvoCacheTarget target, Results results)
    {
        if (ComparesDigests)
            target.Settings["ADVO_DIGEST_INTERVAL_SECONDS"] = "1";
        await target.StartAsync();
        var agreed = new Increase(target.DigestsAgreedAsync);
        Increase[] snapshots = [.. Enumerable.Range(0, target.Nodes).Select(node => new Increase(() => Task.FromResult(target.SnapshotWrittenAt(node))))];
        var tenants = new RequestWork(Kind, Sheets, 1, 100) { Keys = 5 * Sheets, Fills = true };
        var sample = tenants.MeasureSteady(target, Counting.Watching([agreed, .. snapshots]), perSecond: Sheets).Unrefused();
        if (ComparesDigests && agreed.Amount == 0)
            throw new IOException($"{target.Name}: no digests agreed.");
        results.Add($"p99 of a {Name}", target.Name, sample.P99, "ms");
        results.Add($"slowest {Name}", target.Name, sample.Slowest, "ms");
        results.Add($"took a snapshot meanwhile: {Name}", target.Name, snapshots.Count(static written => written.Amount > 0), "nodes");
    }
}
