using AdvoCache.Core;
using AdvoCache.Log;
using FsCheck.Xunit;
using Microsoft.Extensions.Time.Testing;

namespace AdvoCache.Tests.Log.Applying;

public sealed class ClusterClockTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_fresh_cluster_starts_at_zero_and_goes_with_the_monotonic_clock()
    {
        var clock = new ClusterClock(_time);
        Assert.Equal(new Moment(0), clock.Now);
        clock.Follow(term: 1, clock.Now);
        _time.Advance(TimeSpan.FromMilliseconds(1500));
        Assert.Equal(new Moment(1500), clock.Now);
    }

    [Fact]
    public void A_process_that_started_before_its_cluster_is_not_ahead_of_it()
    {
        var clock = new ClusterClock(_time);
        _time.Advance(TimeSpan.FromHours(1));
        clock.Follow(term: 1, new(1_000));
        Assert.Equal(new Moment(1_000), clock.Now);
        _time.Advance(TimeSpan.FromMilliseconds(5));
        Assert.Equal(new Moment(1_005), clock.Now);
    }

    [Fact]
    public void Time_goes_on_from_an_applied_stamp()
    {
        var clock = new ClusterClock(_time);
        clock.Follow(term: 1, new(1_000_000));
        Assert.Equal(new Moment(1_000_000), clock.Now);
        _time.Advance(TimeSpan.FromMilliseconds(5));
        Assert.Equal(new Moment(1_000_005), clock.Now);
    }

    [Fact]
    public void A_lower_stamp_changes_nothing()
    {
        var clock = new ClusterClock(_time);
        clock.Follow(term: 1, new(1_000_000));
        _time.Advance(TimeSpan.FromMilliseconds(5));
        clock.Follow(term: 1, new(1_000_004));
        clock.Follow(term: 1, new(long.MinValue / 2));
        Assert.Equal(new Moment(1_000_005), clock.Now);
    }

    [Fact]
    public void A_later_term_sets_it_back_and_an_earlier_one_changes_nothing()
    {
        var clock = new ClusterClock(_time);
        clock.Follow(term: 1, new(50_000));
        clock.Follow(term: 2, new(10_000));
        clock.Follow(term: 1, new(60_000));
        Assert.Equal(new Moment(10_000), clock.Now);
    }

    [Fact]
    public void A_leader_takes_the_latest_reading_until_it_has_settled_its_term()
    {
        var clock = new ClusterClock(_time);
        clock.Consider(term: 2, new(20_000));
        clock.Consider(term: 2, new(10_000));
        Assert.Null(clock.NowIn(term: 2));
        clock.Settle(term: 2);
        clock.Consider(term: 2, new(50_000));
        Assert.Equal(new Moment(20_000), clock.NowIn(term: 2));
    }

    [Theory]
    [InlineData(9_000, 9_020)] // this one runs fast
    [InlineData(10_005, 10_020)]
    [InlineData(11_000, 11_000)]
    public void An_answer_brings_it_within_a_round_trip_of_the_leaders(long answer, long expected)
    {
        var clock = new ClusterClock(_time);
        clock.Follow(term: 1, new(10_000));
        var askedAt = clock.ElapsedMs;
        _time.Advance(TimeSpan.FromMilliseconds(20));
        clock.Follow(term: 1, new(answer), askedAt);
        Assert.Equal(new Moment(expected), clock.Now);
    }

    [Fact]
    public void The_wall_clock_is_never_read()
    {
        var clock = new ClusterClock(new WithoutWallClock());
        clock.Follow(term: 1, new(1000));
        Assert.True(clock.Now >= new Moment(1000));
    }

    [Property]
    public void Stamps_of_one_term_never_set_it_back_and_are_never_ahead_of_it(int[] stampsAndSteps)
    {
        var time = new FakeTimeProvider();
        var clock = new ClusterClock(time);
        clock.Follow(term: 1, default);
        var last = clock.Now;
        foreach (var number in stampsAndSteps)
        {
            if (number % 2 == 0)
                time.Advance(TimeSpan.FromMilliseconds(Math.Abs((long)number)));
            else
                clock.Follow(term: 1, new(number * 10L));
            var now = clock.Now;
            Assert.True(now >= last && (number % 2 == 0 || now.Milliseconds >= number * 10L));
            last = now;
        }
    }

    private sealed class WithoutWallClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => throw new InvalidOperationException("Cluster time does not depend on the wall clock.");
    }
}
