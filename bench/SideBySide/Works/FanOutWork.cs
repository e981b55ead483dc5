using AdvoCache.Bench.Load;
using AdvoCache.Bench.Systems;

namespace AdvoCache.Bench.Works;

/// <summary>One writes, all others hear it, spread over all nodes.</summary>
/// <param name="Subscribers">How many hear.</param>
/// <param name="Depth">How many of the writer's requests are unanswered.</param>
/// <param name="WritesPerSecond">Instead of a closed loop, so many writes a second; 0: none.</param>
internal sealed record FanOutWork(int Subscribers, int Depth, double WritesPerSecond = 0)
{
    private const int Keys = 1_000;
    private const int ValueBytes = 100;

    /// <summary>The deliveries of a write are slow together, so a p99 is that of the writes: of fewer than a hundred it is the slowest one.</summary>
    private const int LeastPacedWrites = 500;

    private static readonly TimeSpan DrainLimit = TimeSpan.FromSeconds(10);

    internal string Name => $"fan-out to {Subscribers}, " + (WritesPerSecond > 0 ? $"{WritesPerSecond} writes/s" : $"depth {Depth}");

    internal static bool Suits(Target target) => target.Does(Feature.FanOut);

    internal Sample Measure(Target target, Meter meter)
    {
        if (WritesPerSecond > 0)
            meter = meter.ForAtLeast(TimeSpan.FromSeconds(LeastPacedWrites / WritesPerSecond));
        var (toWriter, toHearers) = (new RelayLoad(), new RelayLoad());
        using var writing = new LoadRun();
        using var hearing = new LoadRun(firstNumber: 1);
        var number = Meter.NextRun;
        writing.Open(client => target.FanOutClient(number, client, toWriter));
        for (var i = 0; i < Subscribers; i++)
            hearing.Open(client => target.FanOutClient(number, client, toHearers));
        // Whoever subscribes without an answer does so now.
        hearing.Run(toHearers, TimeSpan.FromMilliseconds(300));

        var hearers = new FanOutHearers(Subscribers);
        var writer = new FanOutWriter(writing, hearers, new(ValueBytes), Keys, Depth, WritesPerSecond);
        (toWriter.To, toHearers.To) = (writer, hearers);
        var writes = Task.Factory.StartNew(writer.Write, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        Sample sample;
        try
        {
            sample = meter.Measure(Name, target, hearing, hearers, hearers.Deliveries);
        }
        finally
        {
            writer.End();
        }
        hearing.Run(hearers, DrainLimit, () => writes.IsCompleted && hearers.HaveHeard(writer.Written));
        return writes.Wait(TimeSpan.Zero) && hearers.HaveHeard(writer.Written)
            ? sample
            : throw new IOException($"{target.Name}: not every subscriber heard every change.");
    }
}
