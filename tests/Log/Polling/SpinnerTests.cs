using AdvoCache.Log;
using Microsoft.Extensions.Time.Testing;

namespace AdvoCache.Tests.Log.Polling;

public sealed class SpinnerTests
{
    private static readonly TimeSpan Short = TimeSpan.FromMicroseconds(10);
    private static readonly TimeSpan Turn = TimeSpan.FromMicroseconds(101);
    private static readonly TimeSpan TimeSlice = TimeSpan.FromMilliseconds(3);

    private readonly FakeTimeProvider _time = new();
    private readonly Spinner _spinner;
    private TimeSpan _yieldTakes;

    public SpinnerTests() => _spinner = new(_time, () => _time.Advance(_yieldTakes));

    [Fact]
    public void Under_load_each_wait_spins_for_a_moment()
    {
        for (var wait = 0; wait < 10; wait++)
        {
            Assert.Equal(5, YieldsOfAWait(Short));
            _time.Advance(TimeSpan.FromMicroseconds(350));
        }
    }

    [Fact]
    public void Waits_that_begin_far_apart_do_not_spin_but_the_first_that_follows_soon_does()
    {
        for (var wait = 0; wait < 10; wait++)
        {
            _time.Advance(TimeSpan.FromMicroseconds(401));
            Assert.Equal(0, YieldsOfAWait(Short));
        }
        _time.Advance(TimeSpan.FromMicroseconds(400));
        Assert.Equal(5, YieldsOfAWait(Short));
    }

    [Fact]
    public void After_a_pause_it_spins_only_when_messages_keep_coming()
    {
        _time.Advance(TimeSpan.FromMilliseconds(6));
        NoWaitSpinsFor(ms: 2);
        Assert.Equal(5, YieldsOfAWait(Short));
    }

    [Fact]
    public void It_gives_way_after_a_pause_too_but_not_after_a_loss()
    {
        _time.Advance(TimeSpan.FromSeconds(1));
        _spinner.Begin();
        Assert.True(GivesWay(TimeSlice));
        Assert.False(GivesWay(TimeSlice));
    }

    [Fact]
    public void A_yield_to_who_has_little_to_do_is_no_loss()
    {
        Assert.Equal(1, YieldsOfAWait(TimeSpan.FromMicroseconds(900)));
        _spinner.Begin();
        Assert.Equal(5, YieldsOfAWait(Short));
    }

    [Theory]
    [InlineData(3, 48)]
    [InlineData(60_000, 200)]
    public void Who_lost_the_processor_by_a_yield_sleeps_at_once_for_a_while(int lostMs, int restMs)
    {
        Assert.Equal(1, YieldsOfAWait(TimeSpan.FromMilliseconds(lostMs)));
        NoWaitSpinsFor(restMs);
        Assert.Equal(5, YieldsOfAWait(Short));
    }

    [Fact]
    public void On_a_busy_machine_it_seldom_gives_way_though_each_rest_is_over_before_the_next_message()
    {
        Assert.Equal(Yielder.LossesAtOnce, LossesOfLoneMessages(Yielder.OffersPerLoss));
        Assert.Equal(2, LossesOfLoneMessages(2 * Yielder.OffersPerLoss));
    }

    /// <summary>Or a follower under load would not find out that it shares its processor.</summary>
    [Fact]
    public void Who_seldom_gives_way_still_spins_under_load()
    {
        LossesOfLoneMessages(100);
        NoWaitSpinsFor(ms: 2);
        Assert.Equal(5, YieldsOfAWait(Short));
    }

    [Fact]
    public void Who_gives_others_a_turn_twice_shares_the_processor_for_a_while_and_gives_way_no_more()
    {
        YieldsOfAWait(Turn);
        Assert.False(_spinner.SharesProcessor);
        YieldsOfAWait(Turn);
        Assert.True(_spinner.SharesProcessor);
        Assert.Equal(5, YieldsOfAWait(Short)); // as an event loop does

        Assert.False(GivesWay(Short));
        _time.Advance(TimeSpan.FromMilliseconds(99));
        Assert.True(_spinner.SharesProcessor);
        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.False(_spinner.SharesProcessor);
    }

    /// <summary>Of a lone client; of timers; to a thread that computes; around changes that come after pauses.</summary>
    [Theory]
    [InlineData(100, 0, 1)]
    [InlineData(101, 1_000, 1)]
    [InlineData(1_001, 0, 2)]
    [InlineData(101, 20_000, 2)]
    public void Other_yields_do_not_say_that_the_processor_is_shared(int yieldMicroseconds, int microsecondsApart, int inARow)
    {
        _yieldTakes = TimeSpan.FromMicroseconds(yieldMicroseconds);
        for (var wait = 0; wait < 10; wait++)
        {
            _time.Advance(TimeSpan.FromMicroseconds(microsecondsApart));
            _spinner.Begin();
            for (var yields = 0; yields < inARow; yields++)
                _spinner.Yield();
            Assert.False(_spinner.SharesProcessor);
        }
    }

    /// <summary>Although they follow each other soon.</summary>
    private void NoWaitSpinsFor(int ms)
    {
        for (var wait = 0; wait < 4 * ms; wait++)
        {
            Assert.Equal(0, YieldsOfAWait(Short));
            _time.Advance(TimeSpan.FromMicroseconds(250));
        }
    }

    private int LossesOfLoneMessages(int messages) => Enumerable.Range(0, messages).Count(_ =>
    {
        _time.Advance(TimeSpan.FromSeconds(1));
        _spinner.Begin();
        return GivesWay(TimeSlice);
    });

    private bool GivesWay(TimeSpan takes)
    {
        _yieldTakes = takes;
        var before = _time.GetTimestamp();
        _spinner.GiveWay();
        return _time.GetTimestamp() != before;
    }

    private int YieldsOfAWait(TimeSpan eachTakes)
    {
        _yieldTakes = eachTakes;
        var yields = 0;
        for (_spinner.Begin(); _spinner.Spins; _spinner.Yield())
            yields++;
        return yields;
    }
}
