using AdvoCache.Log;
using FsCheck.Xunit;

namespace AdvoCache.Tests.Log.Polling;

public sealed class WatchdogPaceTests
{
    private const int UntilNoMissCounts = 10_000;

    private static readonly TimeSpan Short = WatchdogPace.FeedEvery / 10;
    private static readonly TimeSpan Stall = TimeSpan.FromMilliseconds(4);

    private readonly WatchdogPace _pace = new();
    private TimeSpan _now;

    [Fact]
    public void Under_load_the_timer_is_set_at_its_pace_however_short_the_rounds_are()
    {
        SettingsOf(UntilNoMissCounts, Short);
        Assert.Equal(100, SettingsOf(1_000, Short));
        Assert.Equal(100, SettingsOf(100, WatchdogPace.Limit));
    }

    [Fact]
    public void Sparse_requests_never_set_it_though_each_takes_some_rounds()
    {
        for (var request = 0; request < 100; request++)
            Assert.Equal(0, SettingsOf(1, TimeSpan.FromMilliseconds(20)) + SettingsOf(6, WatchdogPace.FeedEvery));
    }

    [Fact]
    public void A_loop_that_is_held_up_a_hundred_times_a_second_never_sets_it()
    {
        for (var holdUp = 0; holdUp < 100; holdUp++)
            Assert.Equal(0, SettingsOf(1, TimeSpan.FromMilliseconds(1)) + SettingsOf(30, WatchdogPace.FeedEvery));
    }

    [Fact]
    public void It_is_set_through_a_few_stalls_in_a_row_and_soon_after_many()
    {
        SettingsOf(UntilNoMissCounts, Short);
        Assert.Equal(WatchdogPace.MissesAtOnce - 1, SettingsOf(1_000, Stall));
        SettingsOf(WatchdogPace.FeedingsPerMiss, WatchdogPace.FeedEvery);
        Assert.Equal(10, SettingsOf(10, WatchdogPace.FeedEvery));
    }

    [Property]
    public void It_seldom_runs_out(byte[] timelyBetweenStalls)
    {
        var (pace, now, isSet, feedings, misses) = (new WatchdogPace(), TimeSpan.Zero, false, 0, 0);
        foreach (var timely in timelyBetweenStalls)
        {
            for (var round = 0; round < timely % (WatchdogPace.FeedingsPerMiss * 3 / 2); round++, feedings++)
                isSet = pace.SetsTimer(now += WatchdogPace.FeedEvery);
            misses += isSet ? 1 : 0;
            isSet = pace.SetsTimer(now += Stall);
        }
        Assert.InRange(misses, 0, WatchdogPace.MissesAtOnce + (feedings / WatchdogPace.FeedingsPerMiss));
    }

    private int SettingsOf(int rounds, TimeSpan apart) => Enumerable.Range(0, rounds).Count(_ => _pace.SetsTimer(_now += apart));
}
