using System.Collections;
using System.Runtime.InteropServices;

namespace AdvoCache.Core;

/// <summary>
/// A copy of a sheet's slots that its reader makes while the applier changes them, and then puts right with what the applier has saved (a fuzzy dump with an undo log:
/// Gray, Notes on Data Base Operating Systems, 1978; docs/adr/0088). Invariant: a slot changes only after it was copied or saved.
/// </summary>
/// <param name="live">The blocks that the slots lie in.</param>
/// <param name="count">Of the slots; those that are added later are no part of it.</param>
/// <param name="into">Takes no other blocks during <see cref="Copy"/>.</param>
internal sealed class SlotsCopy(ReadOnlyMemory<EntrySlot>[] live, int count, IBlockStore into) : ICopyUnderWay
{
    /// <summary>The slots before this one need not be saved.</summary>
    private volatile int _copied;
    private UndoLog? _undo;
    private int _firstBlock;

    public bool IsThrough => _copied == count;

    /// <summary>As it was, after <see cref="Undo"/>.</summary>
    internal ref EntrySlot this[int slot]
    {
        get
        {
            var (block, place) = SlotBlocks<EntrySlot>.PlaceOf(slot);
            return ref MemoryMarshal.Cast<byte, EntrySlot>(into[_firstBlock + block])[place];
        }
    }

    public void Save(int slot, in EntrySlot before)
    {
        if (slot >= _copied && slot < count)
            (_undo ??= new(count)).AddOnce(slot, before);
    }

    /// <summary>What changes meanwhile may be copied torn.</summary>
    internal void Copy(Action? betweenBlocks)
    {
        foreach (var block in live)
        {
            var number = into.Add(MemoryMarshal.AsBytes(block.Span));
            if (_copied == 0)
                _firstBlock = number;
            _copied += block.Length;
            betweenBlocks?.Invoke();
        }
    }

    /// <summary>To be called when every command is over that began before the end of <see cref="Copy"/>.</summary>
    internal void Undo()
    {
        _undo?.ApplyTo(this);
        _undo = null;
    }

    /// <summary>Has the applier save no more.</summary>
    internal void Abandon()
    {
        _copied = count;
        _undo = null;
    }

    /// <summary>What slots were before their first change.</summary>
    private sealed class UndoLog(int slots)
    {
        private readonly BitArray _has = new(slots);
        private readonly SlotBlocks<(int Slot, EntrySlot Before)> _records = new();

        internal void AddOnce(int slot, in EntrySlot before)
        {
            if (_has[slot])
                return;
            _records[_records.Add()] = (slot, before);
            _has[slot] = true;
        }

        internal void ApplyTo(SlotsCopy copy)
        {
            for (var next = 0; next < _records.Count; next++)
                copy[_records[next].Slot] = _records[next].Before;
        }
    }
}
