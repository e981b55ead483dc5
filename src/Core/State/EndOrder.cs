namespace AdvoCache.Core;

/// <summary>
/// The order in which the entries of a sheet end. Those with one time to live end as they were set, so they stand in a queue, where every step is O(1); what does not fit
/// at either end of it is in a heap, O(log n) (docs/adr/0060). Who is where depends on the past; the order does not.
/// </summary>
internal sealed class EndOrder(EntrySlots slots)
{
    /// <summary>What <see cref="EntrySlot.Earlier"/> is outside of the queue.</summary>
    internal const int NotQueued = -2;

    private const int None = EntrySlot.None;

    private readonly IndexedHeap<int, ByEnd> _heap = new(new(slots));
    private int _head = None;
    private int _tail = None;

    /// <summary>The slot that ends first, or <see cref="EntrySlot.None"/>.</summary>
    internal int First => _heap.Count > 0 && (_head == None || ComesBefore(_heap.First, _head)) ? _heap.First : _head;

    /// <summary>How many are not in the queue.</summary>
    internal int InHeap => _heap.Count;

    /// <summary>Adds a slot that is not there.</summary>
    internal void Add(int slot)
    {
        if (!TryQueue(slot))
            _heap.Update(slot);
    }

    /// <summary>Removes a slot, if it is there. Its end and version may have changed since it was added.</summary>
    internal void Remove(int slot)
    {
        ref var removed = ref slots.Change(slot);
        if (removed.Earlier == NotQueued)
        {
            _heap.Remove(slot);
            return;
        }
        Join(removed.Earlier, removed.Later);
        (removed.Earlier, removed.Later) = (NotQueued, HeapPlace.Outside);
    }

    /// <summary>Removes many slots that are not in the queue at once, in O(n).</summary>
    internal void RemoveFromHeap(Predicate<int> goes) => _heap.RemoveAll(goes);

    private bool TryQueue(int slot)
    {
        if (!FitsLast(slot))
        {
            if (ComesBefore(slot, _head))
            {
                Join(slot, _head);
                Join(None, slot);
                return true;
            }
            // One that lives long would otherwise keep all others out for as long.
            var last = _tail;
            Remove(last);
            _heap.Update(last);
            if (!FitsLast(slot))
                return false;
        }
        Join(_tail, slot);
        Join(slot, None);
        return true;
    }

    private bool FitsLast(int slot) => _tail == None || ComesBefore(_tail, slot);

    /// <summary>Makes them neighbours in the queue; none stands for either end of it.</summary>
    private void Join(int earlier, int later)
    {
        // A conditional reference would be checked for null with a read of the slot's start, which may lie in another cache line.
        if (earlier == None)
            _head = later;
        else
            slots.Change(earlier).Later = later;
        if (later == None)
            _tail = earlier;
        else
            slots.Change(later).Earlier = earlier;
    }

    private bool ComesBefore(int one, int other) => new ByEnd(slots).ComesBefore(one, other);

    /// <summary>The same on every node, since no two have one version.</summary>
    private readonly struct ByEnd(EntrySlots slots) : IHeapOrder<int>
    {
        public bool ComesBefore(int one, int other)
        {
            ref readonly var left = ref slots[one];
            ref readonly var right = ref slots[other];
            return left.ExpiresAt != right.ExpiresAt ? left.ExpiresAt < right.ExpiresAt : left.Version < right.Version;
        }

        public ref int PlaceOf(int item) => ref slots.Change(item).Later;
    }
}
