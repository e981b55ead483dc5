using System.Runtime.CompilerServices;

namespace AdvoCache.Core;

/// <summary>
/// Tells the LRU order which entries were read. The body is a run of (sheet number, slot) pairs, oldest touch first; see <see cref="TouchedEntry"/>.
/// A slot that is free or was reused meanwhile costs nothing but warmth, and the same on every node.
/// </summary>
public readonly record struct Touch(ReadOnlyMemory<byte> Touched) : ICommand<Touch>
{
    public Reply Apply(SheetStore store, SessionId by)
    {
        var reader = new ByteReader(Touched);
        var group = default(Group);
        while (!reader.AtEnd && !reader.Failed)
        {
            var touches = group[..Take(ref reader, store, group)];
            _ = ReadAhead(touches);
            foreach (var (entries, slot) in touches)
            {
                if (entries.TryFind(slot, out var entry))
                    entries.Heat(entry);
            }
        }
        return new(Refusal.None, store.CommandIndex);
    }

    public void Write(ref ByteWriter writer) => writer.Bytes(Touched.Span);

    public static Touch Read(ref ByteReader reader) => new(reader.Bytes());

    /// <summary>Fills the room with the next touches, but for those of unknown sheets and slots; answers how many it has.</summary>
    private static int Take(ref ByteReader reader, SheetStore store, scoped Span<(LruMap, int)> room)
    {
        var count = 0;
        while (count < room.Length && !reader.AtEnd)
        {
            var touched = TouchedEntry.Read(ref reader);
            if (reader.Failed)
                break;
            if (store.TryFindSheet(touched.Sheet, out var sheet) && touched.Slot < sheet.Entries.SlotCount)
                room[count++] = (sheet.Entries, touched.Slot);
        }
        return count;
    }

    /// <summary>Their slots wait for memory together, as in <see cref="Lookahead"/>. Without the sum the compiler could leave the reads out.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static long ReadAhead(ReadOnlySpan<(LruMap Entries, int Slot)> touches)
    {
        var sum = 0L;
        foreach (var (entries, slot) in touches)
            sum += entries[slot].Version.Value + entries[slot].Colder;
        return sum;
    }

    [InlineArray(Lookahead.MaxKeys)]
    private struct Group
    {
        private (LruMap, int) _first;
    }
}

/// <summary>The compact id of an entry that was read: its sheet and its slot there.</summary>
public readonly record struct TouchedEntry(SheetNumber Sheet, int Slot)
{
    public void Write(ref ByteWriter writer)
    {
        writer.Unsigned((ulong)Sheet.Value);
        writer.Unsigned((ulong)Slot);
    }

    public static TouchedEntry Read(ref ByteReader reader)
        => new(new(reader.NonNegative()), (int)Math.Min(reader.NonNegative(), int.MaxValue));
}
