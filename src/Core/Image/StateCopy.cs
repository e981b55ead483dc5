using System.Buffers;

namespace AdvoCache.Core;

/// <summary>
/// What a state was when this was made, to be read by another thread while the state goes on. Keys and values are not copied but lent, and the blocks of
/// the image (<see cref="StateImage"/>) that hold entries are only made when they are read; so the state stands still for a moment and not for as long as
/// its image takes.
/// </summary>
public sealed class StateCopy : IBlockSink, IDisposable
{
    private readonly IBlockStore _blocks;

    /// <summary>Each is a block of the image, or entries of which blocks are to be made.</summary>
    private readonly Queue<(int Block, LentEntries? Entries)> _parts = [];
    private readonly ArrayBufferWriter<byte> _made = StateImage.NewBlock();

    /// <param name="store">The state, which nobody may change meanwhile.</param>
    /// <param name="blocks">Where the copy lies; disposed of with it.</param>
    public StateCopy(SheetStore store, IBlockStore blocks)
        : this(store.Index, blocks, sink => StateImage.Write(store, sink))
    {
    }

    /// <summary>The same, of a slice only.</summary>
    public StateCopy(StateSlice slice, IBlockStore blocks)
        : this(slice.Store.Index, blocks, sink => StateImage.Write(slice, sink))
    {
    }

    private StateCopy(LogIndex index, IBlockStore blocks, Action<IBlockSink> write)
    {
        _blocks = blocks;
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

    /// <summary>The next block of the image, valid until the next call; false behind the last.</summary>
    public bool TryReadNext(out ReadOnlySpan<byte> block)
    {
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
        if (entries.Count > 0)
            _parts.Enqueue((0, entries.Lend(Index, _blocks)));
    }
}

/// <summary>Keeps blocks of bytes.</summary>
public interface IBlockStore : IDisposable
{
    /// <summary>A block by its number.</summary>
    ReadOnlySpan<byte> this[int number] { get; }

    /// <summary>Copies a block, to an address that is a multiple of eight; answers its number, which is one more than the last one's.</summary>
    int Add(ReadOnlySpan<byte> block);
}
