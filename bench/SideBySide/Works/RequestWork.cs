using AdvoCache.Bench.Load;
using AdvoCache.Bench.Systems;

namespace AdvoCache.Bench.Works;

/// <summary>Sets and gets in a closed loop.</summary>
internal sealed record RequestWork(string Kind, int Connections, int Depth, int ValueBytes)
{
    internal const int UsualKeys = 10_000;

    /// <summary>The same in all rounds: the peers write over the keys of the round before, and so does AdvoCache while its sheets linger.</summary>
    private readonly int _run = Meter.NextRun;

    /// <summary>Over all connections.</summary>
    internal int Keys { get; init; } = UsualKeys;

    /// <summary>Whether all keys are there before it begins; gets need that.</summary>
    internal bool Fills { get; init; } = Kind != "set";

    /// <summary>Whether it is for systems that have had no burst of writes, and fills without one.</summary>
    internal bool Fresh { get; init; }

    /// <summary>Whether the values are JSON objects instead of texts.</summary>
    internal bool Objects { get; init; }

    internal string Name => $"{Kind} {(Objects ? "objects " : "")}{Connections}x{Depth} {(ValueBytes >= 1024 ? $"{ValueBytes / 1024} KiB" : $"{ValueBytes} B")}"
        + (Keys == UsualKeys ? "" : $", {Keys} keys") + (Fresh ? ", fresh" : "");

    private RequestMix Mix => new(Kind switch { "set" => 100, "get" => 0, _ => 5 }, Keys, Connections);

    internal bool Suits(Target target)
        => target.Does(Kind == "set" ? Feature.Requests : Feature.LinearizableReads) || (target is RedisTarget { Name: "redis" } && Kind != "set");

    internal Sample Measure(Target target, Meter meter)
        => Run(target, Closed, (run, load) => meter.Measure(Name, target, run, load, load.Latencies));

    /// <summary>At a given rate instead of as fast as it goes.</summary>
    internal Sample MeasureSteady(Target target, Meter meter, double perSecond)
        => Run(target, (run, payload) => new SteadyLoop(run, Mix, payload, perSecond), (run, load) => meter.Measure($"{Name} at half load", target, run, load, load.Latencies));

    /// <summary>Runs, unmeasured, for as long as something else is measured on another thread.</summary>
    internal Sample RunBeside(Target target, Func<Sample> measure)
        => Run(target, Closed, (run, load) =>
        {
            var measuring = Task.Factory.StartNew(measure, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            run.Run(load, Timeout.InfiniteTimeSpan, () => measuring.IsCompleted);
            return measuring.GetAwaiter().GetResult();
        });

    private ClosedLoop Closed(LoadRun run, Payload payload) => new(run, Mix, payload, Depth);

    /// <summary>Opens the connections, fills the keys, and has the load driven.</summary>
    private Sample Run(Target target, Func<LoadRun, Payload, IMeasuredLoad> makeLoad, Func<LoadRun, IMeasuredLoad, Sample> drive)
    {
        var relay = new RelayLoad();
        using var run = new LoadRun();
        for (var i = 0; i < Connections; i++)
            run.Open(client => target.Client(_run, client, relay));
        var payload = Objects ? Payload.Object(ValueBytes) : new Payload(ValueBytes);
        if (Fresh)
            Meter.FillOneByOne(run, Mix, payload, relay);
        else if (Fills)
            Meter.Fill(run, Mix, payload, relay);
        var load = makeLoad(run, payload);
        relay.To = load;
        return drive(run, load);
    }
}
