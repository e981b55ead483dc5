using System.Diagnostics;
using System.Runtime;
using AdvoCache.Bench.Report;
using AdvoCache.Bench.Systems;

namespace AdvoCache.Bench.Works;

/// <summary>The same works for all targets, in turn, several rounds: so that whatever else the machine does falls on all of them.</summary>
internal sealed class Comparison(IReadOnlyList<Target> targets, Results results, int rounds, Meter meter, Action<string> note)
{
    private const int MaxCompilingRounds = 20;
    private const double IdleCompilerShare = 0.02;

    /// <summary>Each round has another order, so that nobody always meets what the same predecessor leaves behind. All runs draw the same.</summary>
    private readonly Random _order = new(1);

    internal void Requests(IEnumerable<RequestWork> works)
    {
        foreach (var work in works)
            Repeat(work.Name, work.Suits, target => work.Measure(target, meter));
    }

    internal void FanOut(IEnumerable<FanOutWork> works)
    {
        foreach (var work in works)
            Repeat(work.Name, FanOutWork.Suits, target => work.Measure(target, meter));
    }

    /// <summary>On a thread of its own: the libraries need those of the pool.</summary>
    internal Task LibrariesAsync(IEnumerable<LibraryWork> works) => Task.Factory.StartNew(
        () =>
        {
            foreach (var work in works)
            {
                UntilCompiled(work);
                Repeat(work.Name, LibraryWork.Suits, target => work.Measure(target, meter));
            }
        },
        CancellationToken.None,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default);

    /// <summary>A paced fan-out of AdvoCache's builds and Redis, write by write: the machine's speed drifts too much for turns of seconds to tell a few hundredths (docs/adr/0069).</summary>
    internal async Task InterleavedAsync(FanOutWork work, string name)
    {
        Target[] compared = [.. targets.Where(static target => target.Name is "advocache 3" or "advocache 3 other" or "advocache 3 env" or "redis")];
        for (var round = 0; round < rounds; round++)
        {
            foreach (var sample in await work.MeasureInterleavedAsync(compared, meter))
                results.Add(sample with { Work = name });
            _order.Shuffle(compared);
        }
        note(results.Table(name));
    }

    internal async Task FailoverAsync()
    {
        Target[] whole = [.. targets.Where(FailoverWork.Suits)];
        foreach (var (round, work) in Enumerable.Range(1, rounds).SelectMany(static round => FailoverWork.All.Select(work => (round, work))))
        {
            List<Target> broken = [];
            foreach (var target in whole)
            {
                results.Add(work.Measure(target));
                try
                {
                    await target.MendAsync();
                }
                catch (TimeoutException) when (target is not AdvoCacheTarget)
                {
                    results.Remark(work.Name, $"{target.Name} was not whole again after round {round} of {rounds}, and has no more failovers.");
                    broken.Add(target);
                }
            }
            whole = [.. whole.Except(broken)];
            _order.Shuffle(whole);
        }
        foreach (var work in FailoverWork.All)
            note(results.Table(work.Name));
    }

    /// <summary>Of what the target did just before: half of what it did minutes ago may be all that it does now, or a quarter.</summary>
    internal void HalfLoad(RequestWork work)
        => Repeat($"{work.Name} at half load", work.Suits, target => work.MeasureSteady(target, meter, work.Measure(target, meter).PerSecond / 2));

    /// <summary>What a few clients feel of others that ask as much as they can.</summary>
    internal void Crowded(RequestWork few, double perSecond, RequestWork crowd)
    {
        var name = $"{few.Name} at {perSecond}/s beside {crowd.Name}";
        Repeat(name, target => few.Suits(target) && crowd.Suits(target),
            target => crowd.RunBeside(target, () => few.MeasureSteady(target, meter, perSecond)) with { Work = name });
    }

    internal void BusyMachine(RequestWork work, string scratch)
    {
        var name = $"{work.Name} on a busy machine";
        using (new BusyNeighbours(scratch))
            Repeat(name, work.Suits, target => work.Measure(target, meter) with { Work = name });
    }

    /// <summary>What a few requests and changes feel of processes that take all processors. With the p90: there the p99 of all systems is about a time slice.</summary>
    internal async Task SparseOnBusyMachineAsync(RequestWork few, IEnumerable<double> rates, FanOutWork paced, string scratch)
    {
        using var neighbours = new BusyNeighbours(scratch);
        var earlier = results.Samples.Count;
        foreach (var perSecond in rates)
        {
            var name = $"{few.Name} at {perSecond}/s on a busy machine";
            Repeat(name, few.Suits, target => few.MeasureSteady(target, meter, perSecond) with { Work = name });
        }
        await InterleavedAsync(paced, $"{paced.Name} on a busy machine");
        foreach (var sample in results.Samples.Skip(earlier))
            results.Add($"p90 of {sample.Work}", sample.Target, sample.P90, "ms");
    }

    /// <summary>Plays rounds that do not count while the runtime still compiles the libraries: on a busy machine that takes half a processor for ten seconds and more.</summary>
    private void UntilCompiled(LibraryWork work)
    {
        for (var round = 0; round < MaxCompilingRounds; round++)
        {
            var (began, compiled) = (Stopwatch.GetTimestamp(), JitInfo.GetCompilationTime());
            foreach (var target in targets.Where(LibraryWork.Suits))
                _ = work.Measure(target, meter);
            if (JitInfo.GetCompilationTime() - compiled < Stopwatch.GetElapsedTime(began) * IdleCompilerShare)
                return;
        }
    }

    private void Repeat(string name, Func<Target, bool> suits, Func<Target, Sample> measure)
    {
        Target[] suited = [.. targets.Where(suits)];
        for (var round = 0; round < rounds; round++)
        {
            foreach (var target in suited)
                results.Add(measure(target));
            _order.Shuffle(suited); // afterwards: the tables have the order of the first round
        }
        note(results.Table(name));
    }
}
