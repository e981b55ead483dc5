namespace AdvoCache.Core;

/// <summary>
/// Structs in blocks, named by number: few of them take one small block, and from then on growing copies nothing, so that the applier never stops
/// for it. A reference into it is good until a slot is added.
/// </summary>
public class SlotBlocks<T>
    where T : struct
{
    private const int BlockShift = 10;
    private const int BlockSlots = 1 << BlockShift;
    private const int FirstSlots = 4;

    private readonly List<T[]> _blocks = [];

    /// <summary>The first of them, and in most sheets the only one: two steps nearer, each of which may miss the processor's caches.</summary>
    private T[] _first = [];

    public int Count { get; private set; }

    public ref T this[int slot] => ref (uint)slot < (uint)_first.Length ? ref _first[slot] : ref _blocks[slot >> BlockShift][slot & (BlockSlots - 1)];

    /// <summary>Adds an empty slot behind the last.</summary>
    public int Add()
    {
        if (Count == 0)
            _blocks.Add(_first = new T[FirstSlots]);
        else if (Count == _first.Length && Count < BlockSlots)
            _blocks[0] = _first = Doubled(_first);
        else if (Count == _blocks.Count * BlockSlots)
            _blocks.Add(new T[BlockSlots]);
        return Count++;
    }

    /// <summary>The slots that were added so far, block by block.</summary>
    internal ReadOnlyMemory<T>[] Blocks()
    {
        var blocks = new ReadOnlyMemory<T>[_blocks.Count];
        for (var number = 0; number < blocks.Length; number++)
            blocks[number] = _blocks[number].AsMemory(0, int.Min(Count - (number << BlockShift), BlockSlots));
        return blocks;
    }

    /// <summary>The block that a slot lies in, and where there.</summary>
    internal static (int Block, int Place) PlaceOf(int slot) => (slot >> BlockShift, slot & (BlockSlots - 1));

    private static T[] Doubled(T[] block)
    {
        Array.Resize(ref block, 2 * block.Length);
        return block;
    }
}
