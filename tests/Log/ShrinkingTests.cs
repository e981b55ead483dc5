using AdvoCache.Core;
using AdvoCache.Log;
using AdvoCache.Tests.Core;
using AdvoCache.Tests.Support;
using static AdvoCache.Log.Shrinking;

namespace AdvoCache.Tests.Log;

public sealed class ShrinkingTests
{
    [Theory]
    [InlineData(0, MinFreeSlots - 1, 0)]
    [InlineData(0, MinFreeSlots, 1)]
    [InlineData(1000, 999, 0)]
    [InlineData(1000, 1000, 1)]
    [InlineData(RoundEntries + 1, 2 * RoundEntries, 0)]
    [InlineData(RoundEntries + 1, 8 * RoundEntries, 1)]
    public void A_sheet_is_shrunk_when_enough_of_it_is_gone(int left, int gone, int orders)
        => Assert.Equal(orders, NextRound(StoreOf(sheets: 1, left, gone)).Count);

    [Fact]
    public void What_is_too_much_for_a_round_waits_for_the_next()
    {
        var store = StoreOf(sheets: 3, left: RoundEntries / 2, gone: RoundEntries / 2);
        foreach (var orders in new[] { 2, 1, 0 })
        {
            var round = NextRound(store);
            Assert.Equal(orders, round.Count);
            round.ForEach(order => store.Apply(order, SessionId.None));
        }
    }

    [Fact]
    public async Task A_leader_does_it_unasked()
    {
        using var folder = new ScratchFolder();
        await using var one = await OneNode.StartAsync(folder.Path);
        await Task.WhenAll(Enumerable.Range(0, MinFreeSlots).Select(key => one.Set($"gone{key}", "1")));
        await one.Set("left", "2");

        Assert.Equal(MinFreeSlots, (await one.Submit(new DeleteByPrefix("gone".Utf8()))).Number);

        await Eventually.Until("no slot is free", () => one.Node.Read(0, static (store, _) => store.CountEntries().FreeSlots) == 0);
        Assert.Equal("2", one.Value("left"));
    }

    private static SheetStore StoreOf(ulong sheets, int left, int gone)
    {
        var (store, run) = (new SheetStore(), new NodeRun(1));
        store.Apply(new JoinNode(run, "n1".Utf8(), LingerMs: 0), SessionId.None);
        for (var sheet = 1UL; sheet <= sheets; sheet++)
        {
            var by = new SessionId(run, sheet);
            store.Apply(new OpenSheet($"{sheet}".Utf8(), "hash".Utf8(), Sheet.MaxCapacity), by);
            for (var key = -gone; key < left; key++)
            {
                store.Apply(new Set($"{(key < 0 ? "gone" : "left")}{key}".Utf8(), "1".Utf8(), 1000), by);
                store.ClearEvents();
            }
            store.Apply(new DeleteByPrefix("gone".Utf8()), by);
        }
        return store;
    }
}
