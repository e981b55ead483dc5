using AdvoCache.Core;
using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log;

public sealed class EvictionTests
{
    [Fact]
    public async Task More_than_one_order_can_end_goes_without_a_pause()
    {
        const int Keys = 10 * SheetStore.MaxExpiriesPerAdvance;
        using var folder = new ScratchFolder();
        var time = new EndlessPauses();
        await using var one = await OneNode.StartAsync(folder.Path, capacity: Keys, time: time);
        await Task.WhenAll(Enumerable.Range(0, Keys).Select(key => one.Set($"{key}", "1", ttlMs: 600_000)));

        one.Node.Clock.Follow(one.Node.Status().Term, one.Node.Clock.Now.After(600_000));
        await one.Set("0", "1", ttlMs: 1);

        await time.Paused.Task.WaitAsync(Eventually.DefaultTimeout);
        Assert.InRange(one.Content().Length, 0, 1);
    }

    private sealed class EndlessPauses : TimeProvider
    {
        internal TaskCompletionSource Paused { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
            => base.CreateTimer(callback, state, dueTime == Eviction.Pause && Paused.TrySetResult() ? Timeout.InfiniteTimeSpan : dueTime, period);
    }
}
