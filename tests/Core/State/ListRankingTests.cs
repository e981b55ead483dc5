using System.Collections;
using AdvoCache.Core;

namespace AdvoCache.Tests.Core.State;

public sealed class ListRankingTests
{
    /// <summary>Around the ends of sublists: heads that begin one and others, and slots that would begin one and are not listed.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(256)]
    [InlineData(257)]
    [InlineData(1100)]
    public void The_wanted_slots_come_in_the_order_of_the_list_wherever_it_begins(int slots)
    {
        var random = new Random(slots);
        for (var head = 0; head < slots; head++)
        {
            int[] others = [.. Enumerable.Range(0, slots).Where(slot => slot != head && random.Next(4) > 0)];
            random.Shuffle(others);
            int[] list = [head, .. others];
            int[] wanted = [.. list.Where(_ => random.Next(4) <= head % 4)];
            var isWanted = new BitArray(slots);
            Array.ForEach(wanted, slot => isWanted[slot] = true);

            Assert.Equal(wanted, ListRanking.InOrder(head, LinksOf(list, slots), isWanted, wanted.Length));
        }
    }

    private static int[] LinksOf(int[] list, int slots)
    {
        int[] links = [.. Enumerable.Repeat(ListRanking.Unlisted, slots)];
        for (var rank = 0; rank < list.Length; rank++)
            links[list[rank]] = rank + 1 < list.Length ? list[rank + 1] : EntrySlot.None;
        return links;
    }
}
