using AdvoCache.Bench.Load;
using AdvoCache.Bench.Report;
using AdvoCache.Bench.Systems;

namespace AdvoCache.Bench.Works;

/// <summary>What the leader allocates for a replicated set, and the node of the subscribers for a delivered broadcast; what all nodes do for a get.</summary>
internal static class GarbageWork
{
    private const int Subscribers = 100;

    internal static async Task MeasureAsync(AdvoCacheTarget target, Results results, int rounds, Meter meter)
    {
        foreach (var depth in (int[])[1, 32])
        {
            var work = new RequestWork("set", 64, depth, 100);
            for (var round = 0; round < rounds; round++)
            {
                var before = await target.AllocatedByLeaderAsync();
                var sample = work.Measure(target, meter).Unrefused();
                var sets = sample.PerSecond * meter.Total.TotalSeconds;
                results.Add(depth == 1 ? "garbage, set" : $"garbage, set, depth {depth}", target.Name, (await target.AllocatedByLeaderAsync() - before) / sets, "bytes");
            }
        }
        for (var round = 0; round < rounds; round++)
        {
            var before = await target.AllocatedByLeaderAsync();
            var sample = new FanOutWork(Subscribers, 32).Measure(target, meter).Unrefused();
            // A third of the subscribers are at the leader.
            var deliveries = sample.PerSecond * meter.Total.TotalSeconds / target.Nodes;
            results.Add("garbage, delivery", target.Name, (await target.AllocatedByLeaderAsync() - before) / deliveries, "bytes");
        }
        MeasureLoneGets(target, target, results, rounds, meter);
        MeasureLoneGets(target, target.AtFollowers(), results, rounds, meter);
    }

    /// <summary>Each is confirmed by itself.</summary>
    private static void MeasureLoneGets(AdvoCacheTarget cluster, Target asked, Results results, int rounds, Meter meter)
    {
        var (work, allocated) = (new RequestWork("get", 1, 1, 100), new Increase(cluster.AllocatedByAllAsync));
        for (var round = 0; round < rounds; round++)
        {
            var gets = work.Measure(asked, meter.Watching(allocated)).Unrefused().PerSecond * meter.Counted.TotalSeconds;
            results.Add("garbage, lone get, all nodes", asked.Name, allocated.Amount / gets, "bytes");
        }
    }
}
