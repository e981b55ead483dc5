using System.Runtime.CompilerServices;

namespace AdvoCache.Core;

/// <summary>The slots of a sheet. Invariant: each is written to through <see cref="Change"/> alone, so that the copies under way hear of it first.</summary>
internal sealed class EntrySlots : SlotBlocks<EntrySlot>
{
    /// <summary>Null for none. One that is through goes at the next change or copy.</summary>
    private List<ICopyUnderWay>? _copies;

    internal new ref readonly EntrySlot this[int slot] => ref base[slot];

    /// <summary>The slot, to be written to within this command.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal ref EntrySlot Change(int slot)
    {
        if (_copies is { } copies)
            SaveFor(copies, slot);
        return ref base[slot];
    }

    /// <summary>Of all of them as they are now.</summary>
    internal SlotsCopy BeginCopy(IBlockStore into)
    {
        var copy = new SlotsCopy(Blocks(), Count, into);
        TellOfChanges(copy);
        return copy;
    }

    /// <summary>From now on, until it is through.</summary>
    internal void TellOfChanges(ICopyUnderWay copy)
    {
        ForgetCopiesThatAreThrough();
        (_copies ??= []).Add(copy);
    }

    internal void ForgetCopiesThatAreThrough()
    {
        _copies?.RemoveAll(static copy => copy.IsThrough);
        if (_copies is [])
            _copies = null;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void SaveFor(List<ICopyUnderWay> copies, int slot)
    {
        foreach (var copy in copies)
            copy.Save(slot, this[slot]);
        ForgetCopiesThatAreThrough();
    }
}

/// <summary>A copy of slots as they were when it began, which is made while they change.</summary>
internal interface ICopyUnderWay
{
    bool IsThrough { get; }

    /// <summary>For the applier, before it changes a slot.</summary>
    void Save(int slot, in EntrySlot before);
}
