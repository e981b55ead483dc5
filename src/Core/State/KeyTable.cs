namespace AdvoCache.Core;

/// <summary>
/// Finds the slot of a key in O(1): a hash table chained through the slots themselves. It grows by a bucket for each key (linear hashing: Litwin, 1980),
/// so the applier never stops to move all of them. The hash is seeded per process: it decides nothing but a bucket, and nothing ever walks a bucket order.
/// </summary>
internal sealed class KeyTable(EntrySlots slots, ContentPages contents)
{
    /// <summary>The first slot of each bucket, plus one.</summary>
    private readonly SlotBlocks<int> _buckets = new();

    /// <summary>The bits that the number of the last bucket takes.</summary>
    private int _mask;

    internal int Count { get; private set; }

    internal static int HashOf(ReadOnlySpan<byte> key) => Utf8Comparer.Instance.GetHashCode(key);

    /// <summary>The slot of the key, or <see cref="EntrySlot.None"/>.</summary>
    internal int Find(ReadOnlySpan<byte> key, int hash)
    {
        for (var slot = FirstInBucket(hash); slot != EntrySlot.None; slot = slots[slot].NextInBucket)
        {
            ref readonly var found = ref slots[slot];
            if (found.Hash == hash && contents[found.Content].Key.SequenceEqual(key))
                return slot;
        }
        return EntrySlot.None;
    }

    /// <summary>The slot at which the search for a key with that hash begins, or <see cref="EntrySlot.None"/>.</summary>
    internal int FirstInBucket(int hash) => Count == 0 ? EntrySlot.None : FirstIn(hash);

    /// <summary>Adds a slot that is filled in, with a key that is not there.</summary>
    internal void Add(int slot)
    {
        if (++Count > _buckets.Count)
            AddBucket();
        Link(slot);
    }

    internal void Remove(int slot)
    {
        Count--;
        ref readonly var removed = ref slots[slot];
        if (FirstIn(removed.Hash) == slot)
        {
            Bucket(removed.Hash) = removed.NextInBucket + 1;
            return;
        }
        var before = FirstIn(removed.Hash);
        while (slots[before].NextInBucket != slot)
            before = slots[before].NextInBucket;
        slots.Change(before).NextInBucket = removed.NextInBucket;
    }

    /// <summary>Forgets all slots and takes those that are filled in.</summary>
    internal void Rebuild()
    {
        for (var bucket = 0; bucket < _buckets.Count; bucket++)
            _buckets[bucket] = 0;
        Count = 0;
        for (var slot = 0; slot < slots.Count; slot++)
        {
            if (!slots[slot].Content.IsNone)
                Add(slot);
        }
    }

    /// <summary>Has an empty table take the slots that are filled in. The buckets come first, so that no key is moved (docs/adr/0089).</summary>
    internal void Build(int expectedKeys)
    {
        while (_buckets.Count < expectedKeys)
            AddBucket();
        Rebuild();
    }

    internal bool HasEachKeyOnce()
    {
        for (var slot = 0; slot < slots.Count; slot++)
        {
            if (!slots[slot].Content.IsNone && ComesAgainInBucket(slots[slot]))
                return false;
        }
        return true;
    }

    /// <summary>Unlike <see cref="Find"/> it seldom needs the key, which lies elsewhere in memory.</summary>
    private bool ComesAgainInBucket(in EntrySlot entry)
    {
        for (var other = entry.NextInBucket; other != EntrySlot.None; other = slots[other].NextInBucket)
        {
            if (slots[other].Hash == entry.Hash && contents[slots[other].Content].Key.SequenceEqual(contents[entry.Content].Key))
                return true;
        }
        return false;
    }

    /// <summary>Adds the bucket that shares the keys of an earlier one.</summary>
    private void AddBucket()
    {
        var added = _buckets.Add();
        if (added == 0)
            return;
        if (added > _mask)
            _mask = (2 * _mask) + 1;
        ref var shared = ref _buckets[added & (_mask >> 1)];
        var slot = shared - 1;
        shared = 0;
        while (slot != EntrySlot.None)
        {
            var next = slots[slot].NextInBucket;
            Link(slot);
            slot = next;
        }
    }

    private void Link(int slot)
    {
        ref var linked = ref slots.Change(slot);
        linked.NextInBucket = FirstIn(linked.Hash);
        Bucket(linked.Hash) = slot + 1;
    }

    private int FirstIn(int hash) => Bucket(hash) - 1;

    /// <summary>Buckets that are not there yet have their keys in the one that they will share with.</summary>
    private ref int Bucket(int hash)
    {
        var bucket = hash & _mask;
        return ref _buckets[bucket < _buckets.Count ? bucket : bucket & (_mask >> 1)];
    }
}
