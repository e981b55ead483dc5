using AdvoCache.Bench.Systems;

namespace AdvoCache.Bench.Works;

/// <summary>One client with a small sheet that sets at a steady pace: its slowest set tells for how long others held the cluster up.</summary>
internal static class QuietTenant
{
    internal const int Sheets = 1;

    private const int SetsPerSecond = 1_000;

    private static readonly RequestWork Sets = new("set", Connections: Sheets, 1, 100) { Keys = 100 };

    internal static Sample Measure(Target target, Meter meter) => Sets.MeasureSteady(target, meter, SetsPerSecond);
}
