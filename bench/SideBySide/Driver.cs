using System.CommandLine;
using System.Globalization;
using AdvoCache.Bench.Report;
using AdvoCache.Bench.Systems;
using AdvoCache.Bench.Works;

namespace AdvoCache.Bench;

/// <summary>One run of the driver: starts the systems, measures, prints, writes the tables.</summary>
internal sealed class Driver(DriverOptions options, ParseResult parsed)
{
    /// <summary>Those that have targets.</summary>
    private static readonly RequestWork[] Requests =
    [
        new("set", 64, 1, 100), new("set", 64, 32, 100), new("set", 1, 1, 100),
        new("get", 64, 1, 100), new("get", 64, 32, 100),
    ];

    private static readonly RequestWork[] MoreRequests =
    [
        new("mixed", 64, 1, 100), new("mixed", 64, 32, 100),
        new("set", 1, 32, 100), new("get", 1, 1, 100), new("get", 1, 32, 100), new("mixed", 1, 1, 100), new("mixed", 1, 32, 100),
        new("set", 64, 1, 4096), new("set", 64, 32, 4096), new("set", 1, 1, 4096), new("set", 1, 32, 4096),
        new("get", 64, 1, 4096), new("get", 64, 32, 4096), new("get", 1, 1, 4096), new("get", 1, 32, 4096),
        new("mixed", 64, 1, 4096), new("mixed", 64, 32, 4096), new("mixed", 1, 1, 4096), new("mixed", 1, 32, 4096),
    ];

    private static readonly RequestWork[] ObjectSets =
    [
        new("set", 64, 1, 100) { Objects = true }, new("set", 64, 32, 100) { Objects = true },
        new("set", 64, 1, 1024) { Objects = true }, new("set", 64, 32, 1024) { Objects = true },
    ];

    private static readonly RequestWork[] DeepPipelines = [new("set", 64, 1000, 100), new("set", 64, 256, 4096), new("get", 64, 256, 4096)];
    private static readonly FanOutWork PacedFanOut = new(100, 1, WritesPerSecond: 50);
    private static readonly FanOutWork[] FanOuts = [new(100, 1), new(100, 32), PacedFanOut];
    private static readonly FanOutWork[] Bursts =
    [
        new(1000, 256), new(1000, 256) { ValueBytes = 1024 }, new(100, 256) { ValueBytes = 4096 }, new(100, 32) { ValueBytes = 16 * 1024 },
        new(12, 256) { ValueBytes = 1024 }, new(12, 256) { ValueBytes = 4096 }, new(42, 256) { ValueBytes = 4096 },
    ];

    /// <summary>Works that start what they measure themselves.</summary>
    private static readonly string[] OwnSystems = ["alone", "fresh", "memory", "growth", "large", "dropped", "held", "sheets", "follow"];

    private readonly Results _results = new();
    private readonly Meter _meter = new(TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(parsed.GetValue(options.Seconds)));

    private int Rounds => parsed.GetValue(options.Rounds);

    private string? Host => FullPath(options.Host);

    private string Program => FullPath(options.Program) ?? RepositoryFolder.HostAssembly;

    private string Scratch => parsed.GetRequiredValue(options.Scratch);

    internal async Task<int> RunAsync()
    {
        try
        {
            await MeasureAsync();
            return 0;
        }
        finally
        {
            // Also when a system has failed: what was measured until then may have taken half an hour.
            Console.WriteLine(_results.FiguresTable());
            Console.WriteLine(StallsTable.LogsOf(_results.Samples));
            Console.WriteLine(StallsTable.Of(_results.Samples));
            Console.WriteLine(TargetsTable.Of(_results));
            if (parsed.GetValue(options.Output) is { } output && !_results.IsEmpty)
                await File.WriteAllTextAsync(output, _results.ToMarkdown($"{Rounds} rounds of {parsed.GetValue(options.Seconds)} s each, in turn"));
        }
    }

    private async Task MeasureAsync()
    {
        var works = parsed.GetRequiredValue(options.Works);
        var targets = works.All(static work => OwnSystems.Contains(work)) ? [] : await StartAsync(works);
        try
        {
            WarmUp(targets);
            var comparison = new Comparison(targets, _results, Rounds, _meter, Console.WriteLine);
            if (works.Contains("requests"))
                comparison.Requests(Requests.Where(work => IsWanted(work.Name)));
            if (works.Contains("more"))
                comparison.Requests(MoreRequests.Where(work => IsWanted(work.Name)));
            if (works.Contains("objects"))
                comparison.Requests(ObjectSets.Where(work => IsWanted(work.Name)));
            if (works.Contains("half"))
                comparison.HalfLoad(Requests[0]);
            if (works.Contains("crowded"))
                comparison.Crowded(new("get", 3, 1, 100) { Keys = 300 }, perSecond: 1_000, Requests[1]);
            if (works.Contains("deep"))
            {
                RequestWork[] wanted = [.. DeepPipelines.Where(work => IsWanted(work.Name))];
                comparison.Requests(wanted);
                foreach (var pipelines in wanted)
                    comparison.Crowded(new("set", 3, 1, 100) { Keys = 300 }, perSecond: 100, pipelines);
            }
            if (works.Contains("busy"))
                comparison.BusyMachine(new("set", 1, 1, 100), Scratch);
            if (works.Contains("sparse"))
                await comparison.SparseOnBusyMachineAsync(new("set", 1, 1, 100), rates: [100, 1_000], PacedFanOut, Scratch);
            if (works.Contains("fanout"))
                comparison.FanOut(FanOuts.Where(work => IsWanted(work.Name)));
            if (works.Contains("bursts"))
                comparison.FanOut(Bursts.Where(work => IsWanted(work.Name)));
            if (works.Contains("libraries"))
                await comparison.LibrariesAsync(LibraryWork.All.Where(work => IsWanted(work.Name)));
            if (works.Contains("interleaved"))
                await comparison.InterleavedAsync(PacedFanOut, $"{PacedFanOut.Name}, interleaved");
            if (targets.OfType<AdvoCacheTarget>().FirstOrDefault(static target => target.Nodes > 1) is { } cluster)
            {
                if (works.Contains("open"))
                    OpenWork.Measure(cluster, _results, Rounds, _meter);
                if (works.Contains("garbage"))
                    await GarbageWork.MeasureAsync(cluster, _results, Rounds, _meter);
            }
            if (works.Contains("failover"))
                await comparison.FailoverAsync();
        }
        finally
        {
            foreach (var target in targets)
                await target.DisposeAsync();
        }
        if (works.Contains("alone"))
            await MeasureAloneAsync();
        if (works.Contains("fresh"))
            await MeasureFreshAsync();
        if (works.Contains("memory"))
            await OneAtATimeAsync(Roomy, target => MemoryWork.MeasureAsync(target, _results));
        if (works.Contains("growth"))
            await MeasureGrowthAsync();
        if (works.Contains("large"))
            await MeasureLargeSheetAsync();
        if (works.Contains("dropped"))
            await EachBuildAsync(Roomy, DroppedSheetsWork.MeasureAsync);
        if (works.Contains("held"))
            await EachBuildAsync(Spread, HeldFollowerWork.MeasureAsync);
        if (works.Contains("sheets"))
            await MeasureManySheetsAsync();
        if (works.Contains("follow"))
            await MeasureFollowingAsync();
    }

    /// <summary>The paced fan-out without the heartbeats of idle systems: each is started for its turn (docs/adr/0063).</summary>
    private async Task MeasureAloneAsync()
    {
        var name = $"{PacedFanOut.Name}, alone";
        await OneAtATimeAsync((system, program) => new(system, program, 3, Placement.Leader, Scratch), async target =>
        {
            await target.StartAsync();
            WarmUp([target]);
            _results.Add(PacedFanOut.Measure(target, _meter) with { Work = name });
        });
        Console.WriteLine(_results.Table(name));
    }

    /// <summary>Gets of an etcd that no burst of writes has slowed, as the other works do for good (docs/adr/0084).</summary>
    private async Task MeasureFreshAsync()
    {
        await using var cluster = new AdvoCacheTarget("advocache 3", Program, 3, Placement.Leader, Scratch);
        await using var etcd = new EtcdTarget(Scratch);
        var targets = await StartWantedAsync([cluster, etcd]);
        new Comparison(targets, _results, Rounds, _meter, Console.WriteLine).Requests([new("get", 64, 1, 100) { Fresh = true }]);
    }

    private async Task MeasureLargeSheetAsync()
    {
        await EachBuildAsync(Roomy, LargeSheetWork.MeasureDigestsAsync);
        await EachBuildAsync(Roomy, LargeSheetWork.MeasureRequestsAsync);
    }

    private async Task MeasureManySheetsAsync()
    {
        foreach (var work in ManySheetsWork.All.Where(work => IsWanted(work.Name)))
            await EachBuildAsync(Spread, work.MeasureAsync);
    }

    private Task EachBuildAsync(Func<string, string, AdvoCacheTarget> cluster, Func<AdvoCacheTarget, Results, Task> measure)
        => OneAtATimeAsync(cluster, target => target is AdvoCacheTarget build ? measure(build, _results) : Task.CompletedTask);

    private AdvoCacheTarget Spread(string name, string program) => new(name, program, 3, Placement.Spread, Scratch);

    /// <summary>Three nodes that keep a million entries in a sheet.</summary>
    private AdvoCacheTarget Roomy(string name, string program) => new(name, program, 3, Placement.Leader, Scratch)
    {
        Settings = { ["ADVO_CACHE_CAPACITY"] = MemoryWork.Entries.ToString(CultureInfo.InvariantCulture), ["ADVO_CACHE_TTL_MINUTES"] = "600" },
    };

    /// <summary>The builds of AdvoCache and Redis, one after the other and backwards in every second round, none of them started yet. Each is gone before the next has its turn.</summary>
    private async Task OneAtATimeAsync(Func<string, string, AdvoCacheTarget> cluster, Func<Target, Task> measure)
    {
        List<Func<Target>> systems = [() => cluster("advocache 3", Program), () => new RedisTarget(wait: false, Scratch)];
        if (Host is { } host)
            systems.Add(() => cluster("advocache 3 other", host));
        for (var round = 0; round < Rounds; round++)
        {
            foreach (var system in systems)
            {
                await using var target = system();
                if (target.Missing is null)
                    await measure(target);
            }
            systems.Reverse();
        }
    }

    private async Task MeasureGrowthAsync()
    {
        await using var cluster = new AdvoCacheTarget("advocache 3", Program, 3, Placement.Spread, Scratch)
        {
            Settings = { ["ADVO_CACHE_CAPACITY"] = GrowthWork.MaxKeys.ToString(CultureInfo.InvariantCulture) },
        };
        await cluster.StartAsync();
        WarmUp([cluster]);
        GrowthWork.Measure(cluster, _results, Rounds, _meter, work => IsWanted(work.Name));
    }

    private async Task MeasureFollowingAsync()
    {
        await using var cluster = new AdvoCacheTarget("advocache 3", Program, 3, Placement.Leader, Scratch);
        await cluster.StartAsync();
        WarmUp([cluster]);
        new FollowWork(ChangesPerSecond: 10_000, Keys: 1_000, ValueBytes: 100).Measure(cluster, _results, Rounds, TimeSpan.FromSeconds(parsed.GetValue(options.Seconds)));
    }

    private async Task<List<Target>> StartAsync(string[] works)
    {
        var recordings = FullPath(options.Record);
        if (recordings is not null)
            Directory.CreateDirectory(recordings);
        var three = new AdvoCacheTarget("advocache 3", Program, 3, Placement.Leader, Scratch) { RecordingDirectory = recordings };
        List<Target> candidates = [new EchoTarget(Scratch), three, three.AtFollowers(), three.Spread(), new AdvoCacheTarget("advocache 1", Program, 1, Placement.Leader, Scratch)];
        if (works.Contains("disk"))
            candidates.Add(new AdvoCacheTarget("advocache 3 disk", Program, 3, Placement.Leader, Scratch) { DataDirectory = parsed.GetRequiredValue(options.Disk) });
        if (Host is { } host)
        {
            var other = new AdvoCacheTarget("advocache 3 other", host, 3, Placement.Leader, Scratch);
            candidates.AddRange([other, other.AtFollowers(), other.Spread()]);
        }
        if (parsed.GetValue(options.Variables) is { Length: > 0 } variables)
        {
            var variant = new AdvoCacheTarget("advocache 3 env", Program, 3, Placement.Leader, Scratch);
            foreach (var variable in variables)
                variant.Settings[variable.Split('=')[0]] = variable[(variable.IndexOf('=', StringComparison.Ordinal) + 1)..];
            candidates.Add(variant);
        }
        candidates.AddRange([new RedisTarget(wait: false, Scratch), new RedisTarget(wait: true, Scratch), new EtcdTarget(Scratch), new NatsTarget(Scratch)]);
        return await StartWantedAsync(candidates);
    }

    private async Task<List<Target>> StartWantedAsync(IEnumerable<Target> candidates)
    {
        var wanted = parsed.GetValue(options.Systems) ?? [];
        var targets = new List<Target>();
        foreach (var target in candidates.Where(target => wanted.Length == 0 || wanted.Any(name => target.Name.StartsWith(name, StringComparison.Ordinal))))
        {
            if (target.Missing is { } missing)
            {
                Console.WriteLine($"{target.Name}: skipped, {missing}");
                continue;
            }
            await target.StartAsync();
            Console.WriteLine($"{target.Name}: started");
            targets.Add(target);
        }
        return targets;
    }

    /// <summary>Servers run in a directory of their own.</summary>
    private string? FullPath(Option<string?> option) => parsed.GetValue(option) is { } path ? Path.GetFullPath(path) : null;

    private bool IsWanted(string work)
        => parsed.GetValue(options.Only) is not { Length: > 0 } only || only.Any(name => work.StartsWith(name, StringComparison.Ordinal));

    /// <summary>Runtimes that compile as they go have compiled what is measured after this.</summary>
    private void WarmUp(IEnumerable<Target> targets)
    {
        var meter = new Meter(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(1));
        foreach (var target in targets)
        {
            foreach (var work in (RequestWork[])[new("set", 64, 1, 100), new("get", 64, 1, 100), new("set", 64, 32, 100)])
            {
                if (work.Suits(target))
                    _ = work.Measure(target, meter);
            }
        }
    }
}
