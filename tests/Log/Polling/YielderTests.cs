using AdvoCache.Log;
using Microsoft.Extensions.Time.Testing;

namespace AdvoCache.Tests.Log.Polling;

public sealed class YielderTests
{
    private static readonly TimeSpan Short = TimeSpan.FromMicroseconds(200);
    private static readonly TimeSpan TimeSlice = TimeSpan.FromMilliseconds(3);

    private readonly FakeTimeProvider _time = new();
    private readonly Yielder _yielder;
    private TimeSpan _yieldTakes;
    private int _yields;

    public YielderTests() => _yielder = new(_time, () =>
    {
        _yields++;
        _time.Advance(_yieldTakes);
    });

    [Fact]
    public void On_a_quiet_machine_it_always_yields_though_it_loses_now_and_then()
    {
        for (var times = 0; times < 10; times++)
        {
            Assert.Equal(2, YieldsOf(2, TimeSlice));
            Assert.Equal(2 * Yielder.OffersPerLoss, YieldsOf(2 * Yielder.OffersPerLoss, Short));
        }
    }

    [Fact]
    public void On_a_busy_machine_it_seldom_does_however_rare_the_offers_are()
    {
        Assert.Equal(Yielder.LossesAtOnce, YieldsOf(Yielder.OffersPerLoss, TimeSlice));
        Assert.Equal(10, YieldsOf(10 * Yielder.OffersPerLoss, TimeSlice));
    }

    [Fact]
    public void It_notices_that_the_machine_is_quiet_again()
    {
        YieldsOf(10 * Yielder.OffersPerLoss, TimeSlice);
        YieldsOf(Yielder.OffersPerLoss, Short);
        Assert.Equal(100, YieldsOf(100, Short));
    }

    private int YieldsOf(int offers, TimeSpan eachTakes)
    {
        (_yields, _yieldTakes) = (0, eachTakes);
        for (var offer = 0; offer < offers; offer++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            _yielder.Offer();
        }
        return _yields;
    }
}
