using AdvoCache.Core;

namespace AdvoCache.Log;

/// <summary>The slots that remembered changes lie in, named by number and reused.</summary>
internal sealed class SlotPool
{
    internal const int None = -1;

    private SlotBlocks<Slot> _slots = new();
    private int _free = None;

    internal ref Slot this[int slot] => ref _slots[slot];

    /// <summary>A slot that is empty but for <see cref="Slot.Newer"/>.</summary>
    internal int Take()
    {
        if (_free == None)
            return _slots.Add();
        var reused = _free;
        _free = this[reused].Newer;
        return reused;
    }

    /// <summary>The slot lets go of what it held.</summary>
    internal void Return(int slot)
    {
        ref var freed = ref this[slot];
        freed = default;
        freed.Newer = _free;
        _free = slot;
    }

    internal void Clear()
    {
        _slots = new();
        _free = None;
    }
}

/// <summary>
/// A remembered change and its neighbours, among all changes and among those of its sheet. It has no references, so the garbage collector
/// does not look at it.
/// </summary>
internal struct Slot
{
    internal LogIndex Index;
    internal EventKind Kind;

    /// <summary>It is the newest of a full <see cref="ChangeRun"/>.</summary>
    internal bool EndsRun;
    internal int Trail;
    internal int Block;
    internal int Offset;
    internal int KeyLength;

    /// <summary>Negative: there is none.</summary>
    internal int ValueLength;
    internal int Older;
    internal int Newer;
    internal int OlderOfSheet;
    internal int NewerOfSheet;

    internal readonly int MessageBytes => Change.BytesOf(KeyLength + Math.Max(0, ValueLength));
}

/// <summary>The remembered changes of one sheet.</summary>
internal sealed class Trail
{
    internal int Oldest { get; set; } = SlotPool.None;

    internal int Newest { get; set; } = SlotPool.None;

    internal int Count { get; set; }

    /// <summary>Those that are full, the oldest first.</summary>
    internal Queue<ChangeRun> Runs { get; } = new();

    /// <summary>The changes behind them; the default if there are none.</summary>
    internal ChangeRun OpenRun { get; set; }

    /// <summary>What <see cref="RunCopies"/> has copied of them. It ends with the run.</summary>
    internal OpenRunCopy? Copied { get; set; }

    /// <summary>Every change of the sheet after this index is there; all of them of a sheet that was made before this node's eyes.</summary>
    internal LogIndex CompleteAfter { get; set; }
}
