using AdvoCache.Core;

namespace AdvoCache.Tests.Core.Commands;

public sealed class SlowWritersTests
{
    [Fact]
    public void It_is_told_and_is_no_change_of_the_sheet()
    {
        var scene = TouchTests.WithThreeKeys();
        var before = scene.Sheet.LastChange;
        var told = Assert.Single(scene.When(new SlowWriters(scene.Sheet.Number), SessionId.None).Events);
        Assert.Equal((EventKind.WritersSlowed, before), (told.Kind, scene.Sheet.LastChange));
    }

    [Fact]
    public void Of_a_sheet_that_is_gone_nothing_is_told()
        => Assert.Empty(TouchTests.WithThreeKeys().When(new SlowWriters(new(long.MaxValue)), SessionId.None).Events);
}
