namespace AdvoCache.Core;

/// <summary>The order in which the entries of a sheet were used last: a doubly linked list through their slots, every step of it O(1).</summary>
internal sealed class LruList(EntrySlots slots, long heatings)
{
    internal int Hottest { get; private set; } = EntrySlot.None;

    internal int Coldest { get; private set; } = EntrySlot.None;

    /// <summary>Grows whenever an entry becomes the hottest that was not. No part of the state.</summary>
    internal long Heatings { get; private set; } = heatings;

    /// <summary>Makes the slot the hottest.</summary>
    internal void Heat(int slot)
    {
        if (slot == Hottest)
            return;
        Unlink(slot);
        LinkAsHottest(slot);
        Heatings++;
    }

    internal void LinkAsHottest(int slot)
    {
        ref var linked = ref slots.Change(slot);
        (linked.Hotter, linked.Colder) = (EntrySlot.None, Hottest);
        if (Hottest == EntrySlot.None)
            Coldest = slot;
        else
            slots.Change(Hottest).Hotter = slot;
        Hottest = slot;
    }

    internal void LinkAsColdest(int slot)
    {
        ref var linked = ref slots.Change(slot);
        (linked.Hotter, linked.Colder) = (Coldest, EntrySlot.None);
        if (Coldest == EntrySlot.None)
            Hottest = slot;
        else
            slots.Change(Coldest).Colder = slot;
        Coldest = slot;
    }

    internal void Unlink(int slot)
    {
        var (hotter, colder) = (slots[slot].Hotter, slots[slot].Colder);
        if (hotter == EntrySlot.None)
            Hottest = colder;
        else
            slots.Change(hotter).Colder = colder;
        if (colder == EntrySlot.None)
            Coldest = hotter;
        else
            slots.Change(colder).Hotter = hotter;
    }
}
