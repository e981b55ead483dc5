using System.Diagnostics;
using AdvoCache.Bench.Libraries;
using AdvoCache.Bench.Load;
using AdvoCache.Bench.Systems;

namespace AdvoCache.Bench.Works;

/// <summary>Callers in a closed loop that share a client library, each with a key of its own. Here the generator is a part of what is measured (docs/adr/0112).</summary>
internal sealed record LibraryWork(string Kind, int Callers, int ValueBytes = 100)
{
    internal static readonly LibraryWork[] All = [new("set", 64), new("set", 1), new("set", 1_000), new("set", 64, 4_096), new("fetch", 64), new("lock", 64), new("lock", 1)];

    internal string Name => $"library {Kind} by {Callers}" + (Kind == "lock" ? "" : $", {ValueBytes} B");

    internal static bool Suits(Target target) => target is AdvoCacheTarget or RedisTarget { Name: "redis" };

    internal Sample Measure(Target target, Meter meter)
    {
        using var library = target.Library(Meter.NextRun);
        var (value, latencies) = (new string('v', ValueBytes), new Latencies());
        string[] keys = [.. Enumerable.Range(0, Callers).Select(static caller => $"key:{caller}")];
        var call = CallOf(library, value);
        Task.WaitAll(keys.Select(key => library.SetAsync(key, value)));
        return meter.Measure(Name, target, latencies, span =>
        {
            var began = Stopwatch.GetTimestamp();
            Task.WaitAll(keys.Select(async key =>
            {
                for (var asked = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began, asked) < span;)
                {
                    await call(key);
                    var answered = Stopwatch.GetTimestamp();
                    lock (latencies)
                        latencies.Add(answered - asked);
                    asked = answered;
                }
            }));
        });
    }

    private Func<string, Task> CallOf(IClientLibrary library, string value) => Kind switch
    {
        "set" => key => library.SetAsync(key, value),
        "fetch" => library.FetchAsync,
        _ => library.LockAndUnlockAsync,
    };
}
