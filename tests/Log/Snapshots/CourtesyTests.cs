using AdvoCache.Log;
using Microsoft.Extensions.Time.Testing;

namespace AdvoCache.Tests.Log.Snapshots;

public sealed class CourtesyTests
{
    [Fact]
    public void Short_steps_share_a_yield_whose_own_time_is_no_work() => Assert.Equal(25, YieldsOfAHundredSteps(Courtesy.Every / 4, yieldTakes: Courtesy.Every));

    [Fact]
    public void A_busy_machine_holds_the_work_up_only_for_a_while() => Assert.Equal(10, YieldsOfAHundredSteps(Courtesy.Every, yieldTakes: Courtesy.MostGiven / 10));

    private static int YieldsOfAHundredSteps(TimeSpan stepTakes, TimeSpan yieldTakes)
    {
        var (time, yields) = (new FakeTimeProvider(), 0);
        var courtesy = new Courtesy(time, () =>
        {
            yields++;
            time.Advance(yieldTakes);
        });
        for (var step = 0; step < 100; step++)
        {
            time.Advance(stepTakes);
            courtesy.GiveWay();
        }
        return yields;
    }
}
