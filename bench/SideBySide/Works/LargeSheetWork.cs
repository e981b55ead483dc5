using AdvoCache.Bench.Load;
using AdvoCache.Bench.Report;
using AdvoCache.Bench.Systems;
using AdvoCache.Client;

namespace AdvoCache.Bench.Works;

/// <summary>One tenant has a million entries, and something looks at all of them. How long does another tenant's slowest set wait?</summary>
internal static class LargeSheetWork
{
    private const int ValueBytes = 100;

    private static readonly Meter Counting = new(TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(5));
    private static readonly TimeSpan AskedAfter = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Settles = TimeSpan.FromSeconds(2);

    /// <summary>What the nodes do by themselves: so often that the large sheet, every second slice, has a whole turn while sets are counted.</summary>
    internal static async Task MeasureDigestsAsync(AdvoCacheTarget target, Results results)
    {
        target.Settings["ADVO_DIGEST_INTERVAL_SECONDS"] = "2";
        await StartFilledAsync(target);
        var agreed = new Increase(target.DigestsAgreedAsync);
        await MeasureAsync("whose digests are compared", target, results, static () => Task.CompletedTask, agreed);
        if (agreed.Amount == 0)
            throw new IOException($"{target.Name}: no digests agreed.");
    }

    /// <summary>What its clients ask for.</summary>
    internal static async Task MeasureRequestsAsync(AdvoCacheTarget target, Results results)
    {
        target.Settings["ADVO_DIGEST_INTERVAL_SECONDS"] = "0";
        var number = await StartFilledAsync(target);
        await using var owner = await AdvoCacheClient.ConnectAsync(
            new() { Nodes = [target.FollowerAddress], Sheet = AdvoCacheTarget.SheetOf(number, 0), Password = "bench", LocalCopy = false, CreateSheet = false });
        await MeasureAsync("at rest", target, results, static () => Task.CompletedTask);
        await MeasureAsync("that are opened", target, results, () => Task.Run(() => OpenWork.Open(target, number)));
        await MeasureAsync("of which 111 are deleted by prefix", target, results, () => DeleteAsync("k1234", 111));
        // Longer values get new records, as keys do that were evicted and come back.
        await FillAndUseAsync(target, number, ValueBytes + 4);
        await MeasureAsync("that have moved, of which 111 are deleted by prefix", target, results, () => DeleteAsync("k4321", 111));
        await MeasureAsync("that have moved, and are all deleted by prefix", target, results, () => DeleteAsync("k", MemoryWork.Entries - 111));

        async Task DeleteAsync(string prefix, int keys)
        {
            if ((await owner.DeletePrefixAsync(prefix)).Deleted != keys)
                throw new IOException($"{target.Name}: the prefix did not take {keys} keys.");
        }
    }

    /// <summary>Answers the number of the run whose sheet it is, which lingers.</summary>
    private static async Task<int> StartFilledAsync(AdvoCacheTarget target)
    {
        await target.StartAsync();
        var number = Meter.NextRun;
        await FillAndUseAsync(target, number, ValueBytes);
        return number;
    }

    /// <summary>Sets all keys, then as many at random: in a cache that is used, the order of use is not the one in memory.</summary>
    private static async Task FillAndUseAsync(AdvoCacheTarget target, int number, int laterValueBytes)
    {
        var (relay, mix) = (new RelayLoad(), new RequestMix(100, MemoryWork.Entries, 1));
        using var run = new LoadRun();
        run.Open(client => target.Client(number, client, relay));
        Meter.Fill(run, mix, new(ValueBytes), relay);
        var shuffle = new ClosedLoop(run, mix, new(laterValueBytes), depth: 64);
        relay.To = shuffle;
        shuffle.Latencies.Start();
        run.Run(shuffle, Timeout.InfiniteTimeSpan, () => shuffle.Latencies.Count >= MemoryWork.Entries);
        await Task.Delay(Settles);
    }

    private static async Task MeasureAsync(string what, AdvoCacheTarget target, Results results, Func<Task> ask, params Increase[] watched)
    {
        var asking = AskLaterAsync();
        var sample = QuietTenant.Measure(target, Counting.Watching(watched));
        // Sets that still wait are not counted.
        if (!asking.IsCompleted || sample.Failures > 0)
            throw new IOException($"{target.Name}: sets were refused or held up to the end beside a million entries {what}.");
        await asking;
        results.Add($"slowest set beside a million entries {what}", target.Name, sample.Slowest, "ms");

        async Task AskLaterAsync()
        {
            await Task.Delay(AskedAfter);
            await ask();
        }
    }
}
