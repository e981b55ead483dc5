using AdvoCache.Core;
using static AdvoCache.Tests.Core.Scene;

namespace AdvoCache.Tests.Core.Commands;

public sealed class ProlongLingeringTests
{
    [Theory]
    [InlineData(300, 1000, 1300)]
    [InlineData(900, 1000, 1500)] // a whole linger is left then
    [InlineData(300, 100, 1000)] // it had more, and keeps that
    [InlineData(-300, 1000, 1000)]
    public void A_sheet_that_lingers_gets_the_time(long ms, long lingerMs, long end)
    {
        var scene = With(Ann);
        scene.When(Order.Vanish(lingerMs: 1000), Ann);
        scene.At(500);

        Assert.Empty(scene.When(new ProlongLingering(ms, lingerMs)).Events);

        Assert.Empty(scene.At(end - 1).Events);
        Assert.Equal(["SheetDropped team"], scene.At(end).Told);
    }

    [Fact]
    public void No_other_begins_to_linger()
    {
        var scene = With(Ann);

        scene.When(new ProlongLingering(300, 1000));

        Assert.Equal(["SessionEnded", "SheetDropped team"], scene.When(Order.Goodbye(), Ann).Told);
    }
}
