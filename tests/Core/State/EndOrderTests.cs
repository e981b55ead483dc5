using AdvoCache.Core;
using AdvoCache.Tests.Core.Drawing;
using FsCheck.Xunit;

namespace AdvoCache.Tests.Core.State;

[Properties(Arbitrary = [typeof(Rolls)], EndSize = 300)]
public sealed class EndOrderTests
{
    private const int Slots = 40;

    private readonly EntrySlots _slots = new();
    private readonly EndOrder _ends;
    private long _version;

    public EndOrderTests()
    {
        _ends = new(_slots);
        for (var slot = 0; slot < Slots; slot++)
            _slots.Change(_slots.Add()) = new() { Earlier = EndOrder.NotQueued, Later = HeapPlace.Outside };
    }

    /// <summary>Mostly with one time to live, so that the queue grows long and the others break into it.</summary>
    [Property]
    public void They_leave_by_end_and_version_whatever_their_past(Rolls rolls)
    {
        var there = new HashSet<int>();
        for (var now = 0; now < rolls.Count; now++)
        {
            var random = rolls.At(now);
            var slot = random.Next(Slots);
            if (random.Next(6) == 0)
            {
                _ends.Remove(slot);
                there.Remove(slot);
            }
            else
            {
                EndAt(slot, (now / 2) + (random.Next(4) == 0 ? random.Next(60) : 30));
                there.Add(slot);
            }
            Assert.Equal(InOrder(there).FirstOrDefault(EntrySlot.None), _ends.First);
        }
        Assert.Equal(InOrder(there), Drain());
    }

    [Fact]
    public void With_one_time_to_live_the_heap_stays_empty()
    {
        for (var now = 0; now < 1000; now++)
            EndAt(now * now % Slots, now / 3);
        Assert.Equal(0, _ends.InHeap);
    }

    [Fact]
    public void One_that_lives_long_goes_to_the_heap_alone()
    {
        for (var slot = 0; slot < Slots; slot++)
            EndAt(slot, slot == 1 ? 1_000_000 : slot);
        Assert.Equal(1, _ends.InHeap);
        Assert.Equal([0, .. Enumerable.Range(2, Slots - 2), 1], Drain());
    }

    /// <summary>As a state image has them: the hottest first.</summary>
    [Fact]
    public void Those_that_come_in_reverse_are_queued_too()
    {
        for (var slot = Slots - 1; slot >= 0; slot--)
            EndAt(slot, slot);
        Assert.Equal(0, _ends.InHeap);
        Assert.Equal(Enumerable.Range(0, Slots), Drain());
    }

    private void EndAt(int slot, long at)
    {
        (_slots.Change(slot).ExpiresAt, _slots.Change(slot).Version) = (new(at), new(++_version));
        _ends.Remove(slot);
        _ends.Add(slot);
    }

    private int[] InOrder(IEnumerable<int> slots) => [.. slots.OrderBy(slot => _slots[slot].ExpiresAt).ThenBy(slot => _slots[slot].Version)];

    private List<int> Drain()
    {
        var left = new List<int>();
        for (; _ends.First != EntrySlot.None && left.Count <= Slots; _ends.Remove(left[^1]))
            left.Add(_ends.First);
        return left;
    }
}
