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
    private readonly Readers _readers;
    private readonly Moment? _livesFrom;
    private LiveEntries.Cursor _cursor;
    private LongValue? _unfinished;

    /// <param name="entries">Of the sheet.</param>
    /// <param name="ready">Ends when those are complete.</param>
    /// <param name="livesFrom">The moment from which to tell how long each entry lives on; null: that is not asked for.</param>
    internal SheetContent(LiveEntries entries, Task ready, Moment? livesFrom)
        : this(entries, ready, new Readers(), livesFrom)
    {
    }

    private SheetContent(LiveEntries entries, Task ready, Readers readers, Moment? livesFrom)
        => (_entries, Ready, _readers, _livesFrom, _cursor) = (entries, ready, readers, livesFrom, entries.Start);

    /// <summary>Before this has ended, it can be neither counted nor written.</summary>
    internal Task Ready { get; }

    internal int Count => _entries.Count;

    /// <summary>About how large it is, before and after it is encoded.</summary>
    internal long Bytes => _entries.Bytes;

    /// <summary>Whether nothing was written yet.</summary>
    internal bool IsAtStart => _cursor.Taken == 0;

    private bool HasMore => _cursor.Taken < Count || _unfinished is not null;

    /// <summary>The same from its start, out of the same loan; null if that is returned. For any thread.</summary>
    internal SheetContent? Again() => _readers.TryJoin() ? new(_entries, Ready, _readers, _livesFrom) : null;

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
        if (_readers.Leave() == 0)
            _entries.Return();
        return false;
    }

    /// <summary>Writes the next one, unless its value is long.</summary>
    private void BeginMember(ArrayBufferWriter<byte> output)
    {
        var isFirst = IsAtStart;
        var (entry, end) = _entries.Read(ref _cursor);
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

    /// <summary>Of one loan. One that breaks off stays among them, since it may be in the midst of a part.</summary>
    private sealed class Readers
    {
        private readonly Lock _gate = new();
        private int _count = 1;

        /// <summary>False: all have left.</summary>
        internal bool TryJoin()
        {
            lock (_gate)
            {
                if (_count == 0)
                    return false;
                _count++;
                return true;
            }
        }

        /// <summary>Answers how many are left.</summary>
        internal int Leave()
        {
            lock (_gate)
                return --_count;
        }
    }
}
