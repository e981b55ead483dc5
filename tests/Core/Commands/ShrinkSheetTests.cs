using AdvoCache.Core;
using static AdvoCache.Tests.Core.Scene;

namespace AdvoCache.Tests.Core.Commands;

public sealed class ShrinkSheetTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(2000)]
    public void The_memory_of_what_is_gone_goes_and_the_rest_is_as_it_was(int left)
    {
        const int Keys = 5000;
        var scene = With();
        scene.When(Order.Open(Team, capacity: Keys), Ann);
        var ends = Enumerable.Range(0, Keys).Select(static key => 1 + (key * 7919 % Keys)).ToArray();
        foreach (var end in ends)
            scene.When(Order.Set($"k{end}", $"{end}", ttlMs: end), Ann);
        scene.When(TouchTests.Touch(scene.Touched($"k{Keys}")));
        scene.At((Keys - left) / 2);
        scene.At(Keys - left);
        var entries = scene.Sheet.Entries;
        var (content, stamp) = (Content(), entries.OrderStamp);
        Assert.Equal(Keys - left, scene.Store.CountEntries().FreeSlots);

        Assert.Empty(scene.When(new ShrinkSheet(scene.Sheet.Number)).Told);

        Assert.Equal((left, 0, stamp), (entries.SlotCount, entries.FreeSlots.Count, entries.OrderStamp));
        Assert.InRange(entries.PageBytes, 0, left * 100);
        Assert.Equal(content, Content());
        Assert.Equal(ends.Order().TakeLast(left).Select(static end => $"KeyExpired k{end}"), scene.At(Keys).Told);

        string[] Content() => [.. scene.Keys().Select(key => $"{key}={scene.Value(key)}@{scene.Version(key)}")];
    }

    [Fact]
    public void A_sheet_that_is_gone_is_passed_over() => Assert.True(With().When(new ShrinkSheet(new(7))).Reply.Succeeded);
}
