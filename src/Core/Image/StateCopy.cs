using System.Buffers;

namespace AdvoCache.Core;

/// <summary>
/// What a state was when this was made, to be read by another thread while the state goes on. Keys and values are not copied but lent, their slots
/// are copied by that thread (<see cref="Complete"/>), and the blocks of the image (<see cref="StateImage"/>) that hold entries are only made when they are read.
/// So the state stands still only for the rest: sheets, free slots, sessions, locks, and the entries of small sheets, which are copied at once.
/// </summary>
public sealed class StateCopy : IBlockSink, IDisposable
{
    /// <summary>A loan is several objects, whatever its size, and those of thousands of sheets bring on collections (docs/adr/0120).</summary>
    private const long SmallSheetBytes = 1024;

    private readonly IBlockStore _blocks;
    private readonly long _smallSheetBytes;

    /// <summary>Each is a block of the image, or entries of which blocks are to be made.</summary>
    private readonly Queue<(int Block, LentEntries? Entries)> _parts = [];
    private readonly ArrayBufferWriter<byte> _made = StateImage.NewBlock();
    private bool _isComplete;

    /// <param name="store">The state, which nobody may change meanwhile.</param>
    /// <param name="blocks">Where the copy lies; disposed of with it.</param>
    public StateCopy(SheetStore store, IBlockStore blocks)
        : this(store.Index, blocks, SmallSheetBytes, sink => StateImage.Write(store, sink))
    {
    }

    /// <summary>The same, of a slice only.</summary>
    public StateCopy(StateSlice slice, IBlockStore blocks)
        : this(slice.Store.Index, blocks, SmallSheetBytes, sink => StateImage.Write(slice, sink))
    {
    }

    /// <summary>Sheets with no more <see cref="LruMap.SizeBytes"/> than <paramref name="smallSheetBytes"/> are not lent. The image is the same either way.</summary>
    internal StateCopy(LogIndex index, IBlockStore blocks, long smallSheetBytes, Action<IBlockSink> write)
    {
        _blocks = blocks;
        _smallSheetBytes = smallSheetBytes;
        Index = index;
        try
        {
            write(this);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>Of the last change in it.</summary>
    public LogIndex Index { get; }

    /// <summary>Copies the slots. To be called once, and soon: until then the state saves each that it changes.</summary>
    /// <param name="awaitCommand">Returns when the command that is being applied, if one is, is over, and this thread sees what it wrote; as taking the applier's lock does.</param>
    /// <param name="betweenBlocks">Is called behind each block of slots, which has up to 44 KiB.</param>
    public void Complete(Action awaitCommand, Action? betweenBlocks = null)
    {
        foreach (var part in _parts)
            part.Entries?.Slots.Copy(betweenBlocks);
        awaitCommand();
        foreach (var part in _parts)
            part.Entries?.Slots.Undo();
        _isComplete = true;
    }

    /// <summary>The next block of the image, valid until the next call; false behind the last.</summary>
    /// <exception cref="InvalidOperationException"><see cref="Complete"/> was not called.</exception>
    public bool TryReadNext(out ReadOnlySpan<byte> block)
    {
        if (!_isComplete)
            throw new InvalidOperationException("The copy is not complete.");
        block = default;
        if (!_parts.TryPeek(out var part))
            return false;
        if (part.Entries is not { } entries)
        {
            _parts.Dequeue();
            block = _blocks[part.Block];
            return true;
        }
        _made.ResetWrittenCount();
        entries.Next = StateImage.WriteEntries(entries, entries.Next, _made);
        if (entries.Next == EntrySlot.None)
            _parts.Dequeue().Entries?.Return();
        block = _made.WrittenSpan;
        return true;
    }

    public void Dispose()
    {
        while (_parts.TryDequeue(out var part))
            part.Entries?.Return();
        _blocks.Dispose();
    }

    void IBlockSink.Take(ReadOnlySpan<byte> block) => _parts.Enqueue((_blocks.Add(block), null));

    void IBlockSink.Take(LruMap entries, ArrayBufferWriter<byte> block)
    {
        if (entries.SizeBytes <= _smallSheetBytes)
            StateImage.WriteEntries(entries, block, this);
        else
            _parts.Enqueue((0, entries.Lend(Index, _blocks)));
    }
}

/// <summary>Keeps blocks of bytes.</summary>
public interface IBlockStore : IDisposable
{
    /// <summary>A block by its number.</summary>
    Span<byte> this[int number] { get; }

    /// <summary>Copies a block, to an address that is a multiple of eight; answers its number, which is one more than the last one's.</summary>
    int Add(ReadOnlySpan<byte> block);
}
