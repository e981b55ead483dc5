using AdvoCache.Bench.Report;
using AdvoCache.Bench.Systems;

namespace AdvoCache.Bench.Works;

/// <summary>Clients of all nodes write long values, and one follower stands still for a part of each second. How often can it, before connections are lost (docs/adr/0127)?</summary>
internal static class HeldFollowerWork
{
    private const int Stops = 15;

    private static readonly RequestWork Writers = new("set", 64, 32, 4096);
    private static readonly TimeSpan Stands = TimeSpan.FromMilliseconds(350);
    private static readonly TimeSpan Runs = TimeSpan.FromMilliseconds(650);

    /// <summary>In this time the writers connect, and the logs grow to their usual length.</summary>
    private static readonly TimeSpan Before = TimeSpan.FromSeconds(3);

    internal static async Task MeasureAsync(AdvoCacheTarget target, Results results)
    {
        await target.StartAsync();
        var writing = Task.Run(() => Writers.Measure(target, new(Before, Stops * (Stands + Runs))));
        await Task.Delay(Before);
        var survived = 0;
        for (; survived < Stops; survived++)
        {
            target.HoldFollower(Stands);
            await Task.Delay(Runs);
            if (writing.IsFaulted)
                break;
        }
        try
        {
            await writing;
        }
        catch (IOException lost)
        {
            Console.WriteLine($"{target.Name}: {lost.Message}");
            survived = Math.Min(survived, Stops - 1);
        }
        results.Add($"stops of a follower for {Stands.TotalMilliseconds} ms before a connection is lost", target.Name, survived, $"of {Stops}");
    }
}
