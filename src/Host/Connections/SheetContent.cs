using System.Buffers;
using AdvoCache.Core;
using AdvoCache.Wire;

namespace AdvoCache.Host.Connections;

/// <summary>
/// The content of a sheet at one moment: its keys and values, hottest first, lent by the store under its gate;
/// encoded later, off the applier's thread. Entries that have come to their end are left out.
/// </summary>
internal sealed class SheetContent
{
    private readonly LiveEntries _entries;
    private readonly Moment? _livesFrom;
    private LongValue? _unfinished;

    /// <param name="sheet">Of the store.</param>
    /// <param name="store">As it is now.</param>
    /// <param name="livesFrom">The moment from which to tell how long each entry lives on; null: that is not asked for.</param>
    internal SheetContent(Sheet sheet, SheetStore store, Moment? livesFrom = null)
    {
        _entries = new(sheet, store, withEnds: livesFrom is not null);
        _livesFrom = livesFrom;
        Count = _entries.Left;
    }

    internal int Count { get; }

    /// <summary>About how large it is, before and after it is encoded.</summary>
    internal long Bytes => _entries.Bytes;

    /// <summary>Whether nothing was written yet.</summary>
    internal bool IsAtStart => _entries.Left == Count;

    private bool HasMore => _entries.Left > 0 || _unfinished is not null;

    /// <summary>Writes the next members until a part is full; answers whether others are left. When none are, it cannot be used any more.</summary>
    internal bool WriteMembers(ArrayBufferWriter<byte> output)
    {
        while (HasMore)
        {
            if (_unfinished is null)
                BeginMember(output);
            else if (!_unfinished.WritePart(output))
                _unfinished = null;
            if (HasMore && output.WrittenCount >= IDeferredMessage.PartBytes)
                return true;
        }
        _entries.Return();
        return false;
    }

    /// <summary>Writes the next one, unless its value is long.</summary>
    private void BeginMember(ArrayBufferWriter<byte> output)
    {
        var isFirst = IsAtStart;
        var (entry, end) = _entries.Read();
        var value = entry.Value;
        if (value.Length > LongValue.SliceBytes)
        {
            _unfinished = new(entry);
            output = _unfinished.Template;
            value = LongValue.Placeholder;
        }
        if (_livesFrom is { } now)
            Messages.WriteMemberWithTtl(output, isFirst, entry.Key, value, end.Milliseconds - now.Milliseconds);
        else
            Messages.WriteMember(output, isFirst, entry.Key, value);
    }
}
