using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Polling;

public sealed class PosixThreadTests
{
    [ProcessorsFact]
    public Task It_keeps_off_one_processor_at_a_time() => new ScheduledThread(static () =>
    {
        foreach (var processor in Affinity.OfProcess)
        {
            PosixThread.Current().KeepOff(processor);
            Assert.Equal(Affinity.OfProcess.Except([processor]).Order(), Affinity.Own.Order());
            Assert.NotEqual(processor, PosixThread.CurrentProcessor);
        }
    }).Done;

    /// <summary>The kernel may move it back before it has looked, but not most of the time.</summary>
    [ProcessorsFact]
    public Task It_leaves_the_processor_that_it_is_moved_off_and_is_free_again() => new ScheduledThread(static () =>
    {
        var (thread, allowed, departures) = (PosixThread.Current(), Affinity.OfProcess, 0);
        for (var move = 0; move < 50; move++)
        {
            var from = PosixThread.CurrentProcessor;
            thread.MoveOff(from);
            departures += PosixThread.CurrentProcessor == from ? 0 : 1;
            Assert.Equal(allowed, Affinity.Own);
        }
        Assert.InRange(departures, 25, 50);
    }).Done;

    [ProcessorsFact]
    public Task Processors_that_do_not_exist_change_nothing() => new ScheduledThread(static () =>
    {
        foreach (var processor in (int[])[-1, 1_023, 1_024, int.MaxValue])
        {
            PosixThread.Current().MoveOff(processor);
            PosixThread.Current().KeepOff(processor);
            Assert.Equal(Affinity.OfProcess, Affinity.Own);
        }
    }).Done;

    [ProcessorsFact]
    public async Task It_runs_while_it_computes_and_not_while_it_sleeps()
    {
        using var ends = new ManualResetEventSlim();
        var started = new TaskCompletionSource<PosixThread>(TaskCreationOptions.RunContinuationsAsynchronously);
        var other = new ScheduledThread(() =>
        {
            started.SetResult(PosixThread.Current());
            ends.Wait();
        });
        var sleeper = await started.Task;
        await Eventually.Until("it does not run", () => !sleeper.IsRunning);
        await Eventually.Until("the caller does", static () => PosixThread.Current().IsRunning);
        ends.Set();
        await other.Done;
    }
}
