using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Polling;

public sealed class WatchdogTests
{
    [ProcessorsFact]
    public Task Its_thread_keeps_off_the_processor_of_the_loop_wherever_that_goes() => new ScheduledThread(static () =>
    {
        Thread.CurrentThread.Name = "moves";
        using var watchdog = Watchdog.TryStart();
        var (folder, now) = (Assert.Single(ThreadsNamed("watchdog moves")), TimeSpan.Zero);
        var avoided = new HashSet<int>();
        for (var round = 0; round < 1_000 && avoided.Count < 2; round++)
        {
            PosixThread.Current().MoveOff(PosixThread.CurrentProcessor);
            var processor = PosixThread.CurrentProcessor;
            watchdog?.Feed(now += WatchdogPace.FeedEvery);
            if (Affinity.Of(folder).SetEquals(Affinity.OfProcess.Except([processor])))
                avoided.Add(processor);
        }
        Assert.Equal(2, avoided.Count);
    }).Done;

    [ProcessorsFact]
    public async Task Its_thread_ends_with_it()
    {
        await new ScheduledThread(static () =>
        {
            Thread.CurrentThread.Name = "ends";
            using var watchdog = Watchdog.TryStart();
            Assert.Single(ThreadsNamed("watchdog ends"));
        }).Done;
        await Eventually.Until("it is gone", static () => !ThreadsNamed("watchdog ends").Any());
    }

    private static IEnumerable<string> ThreadsNamed(string name) => Directory.GetDirectories("/proc/self/task").Where(folder => ThreadStat.In(folder)?.Name == name);
}
