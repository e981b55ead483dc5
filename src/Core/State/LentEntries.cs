namespace AdvoCache.Core;

/// <summary>The entries of a sheet as they were when they were lent: a copy of their slots, and the pages that they lay in, where they still are.</summary>
internal sealed class LentEntries(Loan loan, byte[][] pages, SlotsCopy slots, int hottest) : IEntrySlots
{
    internal SlotsCopy Slots => slots;

    /// <summary>Where whoever reads them goes on: at first the hottest.</summary>
    internal int Next { get; set; } = hottest;

    public ref readonly EntrySlot this[int slot] => ref slots[slot];

    /// <summary>To be called when nobody reads them any more.</summary>
    internal void Return()
    {
        slots.Abandon();
        loan.Return();
    }

    public KeyAndValue ContentIn(int slot)
    {
        var place = this[slot].Content;
        return ContentPages.Read(pages[place.Page], place.Offset);
    }
}

/// <summary>Entries, by the numbers of their slots.</summary>
internal interface IEntrySlots
{
    ref readonly EntrySlot this[int slot] { get; }

    KeyAndValue ContentIn(int slot);
}
