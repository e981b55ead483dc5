using System.Diagnostics;
using AdvoCache.Bench.Load;
using AdvoCache.Bench.Systems;

namespace AdvoCache.Bench.Works;

/// <summary>Runs a load: first without counting, then for a time with.</summary>
internal sealed class Meter(TimeSpan warmUp, TimeSpan counted, params Increase[] watched)
{
    private static readonly TimeSpan FillLimit = TimeSpan.FromMinutes(5);
    private static int _runs;

    /// <summary>How long a load runs altogether.</summary>
    internal TimeSpan Total => warmUp + counted;

    internal TimeSpan Counted => counted;

    /// <summary>Another number for each work, so that each has sheets of its own.</summary>
    internal static int NextRun => Interlocked.Increment(ref _runs);

    /// <summary>The same, but counting for no less than this.</summary>
    internal Meter ForAtLeast(TimeSpan least) => counted < least ? new(warmUp, least, watched) : this;

    /// <summary>The same, and these are noted while it counts.</summary>
    internal Meter Watching(params Increase[] figures) => new(warmUp, counted, figures);

    internal Sample Measure(string work, Target target, LoadRun run, ILoad load, Latencies latencies) => Measure(work, target, latencies, span => run.Run(load, span));

    internal Sample Measure(string work, Target target, Latencies latencies, Action<TimeSpan> runFor)
    {
        _ = target.TakePrinted();
        var counters = KernelCounters.Read();
        using var hiccups = new HiccupMeter();
        runFor(warmUp);
        var (servers, generator, stolen) = (target.ProcessorSeconds, ProcessorTime.OfThisProcess, ProcessorTime.Stolen);
        Array.ForEach(watched, static figure => figure.Begin());
        latencies.Start();
        runFor(counted);
        latencies.Stop();
        servers = target.ProcessorSeconds - servers;
        generator = ProcessorTime.OfThisProcess - generator;
        stolen = ProcessorTime.Stolen - stolen;
        Array.ForEach(watched, static figure => figure.End());
        return new(
            work,
            target.Name,
            latencies.Count / latencies.Counted.TotalSeconds,
            latencies.Percentile(50),
            latencies.Percentile(99),
            servers * 1e6 / latencies.Count,
            generator / latencies.Counted.TotalSeconds,
            latencies.Failures)
        {
            StolenShare = stolen / latencies.Counted.TotalSeconds,
            Slowest = latencies.Percentile(100),
            P90 = latencies.Percentile(90),
            Stall = Stall.In(latencies, hiccups.Stop(), KernelCounters.Read().Since(counters), target.TakePrinted()),
        };
    }

    /// <summary>Sets every key once, each when the one before is answered.</summary>
    internal static void FillOneByOne(LoadRun run, RequestMix mix, Payload payload, RelayLoad relay)
    {
        relay.To = NoLoad.Instance;
        foreach (var connection in run.Connections)
        {
            for (var key = 0; key < mix.KeysPerConnection; key++)
            {
                connection.Set(mix.KeyOf(connection, key), payload.Plain, Stopwatch.GetTimestamp());
                connection.Send(run.Epoll);
                run.Run(relay, FillLimit, () => connection.Unanswered == 0);
            }
        }
    }

    /// <summary>Sets every key once.</summary>
    internal static void Fill(LoadRun run, RequestMix mix, Payload payload, RelayLoad relay)
    {
        var fill = new FillLoop(run, mix, payload);
        relay.To = fill;
        run.Run(relay, FillLimit, () => fill.IsDone);
        if (!fill.IsDone)
            throw new TimeoutException("The keys could not be set in time.");
    }
}
