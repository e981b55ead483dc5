using System.Diagnostics;
using AdvoCache.Bench.Load;
using AdvoCache.Bench.Systems;

namespace AdvoCache.Bench.Works;

/// <summary>One writes, all others hear it, spread over all nodes.</summary>
/// <param name="Subscribers">How many hear.</param>
/// <param name="Depth">How many of the writer's requests are unanswered.</param>
/// <param name="WritesPerSecond">Instead of a closed loop, so many writes a second; 0: none.</param>
internal sealed record FanOutWork(int Subscribers, int Depth, double WritesPerSecond = 0)
{
    /// <summary>The deliveries of a write are slow together, so a p99 is that of the writes: of fewer than a hundred it is the slowest one.</summary>
    private const int LeastPacedWrites = 500;

    internal int ValueBytes { get; init; } = 100;

    internal string Name => $"fan-out to {Subscribers}, " + (WritesPerSecond > 0 ? $"{WritesPerSecond} writes/s" : $"depth {Depth}") + (ValueBytes >= 1024 ? $", {ValueBytes / 1024} KiB" : "");

    internal static bool Suits(Target target) => target.Does(Feature.FanOut);

    internal Sample Measure(Target target, Meter meter)
    {
        using var run = new FanOutRun(this, target);
        run.Open();
        return WritesPerSecond > 0 ? run.Measure(LongEnough(meter), new(WritesPerSecond)) : run.Measure(meter, pace: null);
    }

    /// <summary>All targets in the same seconds, each at the whole pace: the time between two writes is shared out evenly, in their order.</summary>
    internal async Task<Sample[]> MeasureInterleavedAsync(IReadOnlyList<Target> targets, Meter meter)
    {
        List<FanOutRun> runs = [.. targets.Select(target => new FanOutRun(this, target))];
        try
        {
            runs.ForEach(static run => run.Open());
            var now = Stopwatch.GetTimestamp();
            return await Task.WhenAll(runs.Select((run, turn) => Task.Factory.StartNew(
                () => run.Measure(LongEnough(meter), Pace.From(now, WritesPerSecond, phase: (double)turn / runs.Count)),
                CancellationToken.None,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default)));
        }
        finally
        {
            runs.ForEach(static run => run.Dispose());
        }
    }

    private Meter LongEnough(Meter meter) => meter.ForAtLeast(TimeSpan.FromSeconds(LeastPacedWrites / WritesPerSecond));
}
