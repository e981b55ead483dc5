using System.Buffers;
using System.Collections;
using System.Runtime.InteropServices;

namespace AdvoCache.Core;

/// <summary>
/// Finds the keys of a sheet that have a prefix or a suffix. Invariant: they come hottest first, whichever way they were found, since the order in which their slots are freed is state.
/// </summary>
internal static class AffixSearch
{
    /// <summary>Their slots.</summary>
    internal static ReadOnlySpan<int> Find(LruMap entries, ReadOnlySpan<byte> affix, AffixMatch matches)
        => entries.IsSparse ? CollectionsMarshal.AsSpan(FindByUse(entries, affix, matches)) : FindInMemoryOrder(entries, affix, matches);

    private static List<int> FindByUse(LruMap entries, ReadOnlySpan<byte> affix, AffixMatch matches)
    {
        List<int> found = [];
        foreach (var entry in entries.HottestFirst)
        {
            if (matches(entry.Key, affix))
                found.Add(entry.Slot);
        }
        return found;
    }

    /// <summary>Reads records and slots as they lie in memory, then puts the matches in order by a copy of the links (docs/adr/0075 and 0134).</summary>
    private static int[] FindInMemoryOrder(LruMap entries, ReadOnlySpan<byte> affix, AffixMatch matches)
    {
        var records = entries.Search(affix, matches);
        if (records.IsEmpty)
            return [];
        var colder = ArrayPool<int>.Shared.Rent(entries.SlotCount);
        var isMatch = new BitArray(entries.SlotCount);
        var count = 0;
        for (var slot = 0; slot < entries.SlotCount; slot++)
        {
            ref readonly var entry = ref entries[slot];
            colder[slot] = entry.Content.IsNone ? ListRanking.Unlisted : entry.Colder;
            if (!records.Contains(entry.Content))
                continue;
            isMatch[slot] = true;
            count++;
        }
        var found = count == 0 ? [] : ListRanking.InOrder(entries.HottestSlot, colder.AsSpan(0, entries.SlotCount), isMatch, count);
        ArrayPool<int>.Shared.Return(colder);
        return found;
    }
}

internal delegate bool AffixMatch(ReadOnlySpan<byte> key, ReadOnlySpan<byte> affix);
