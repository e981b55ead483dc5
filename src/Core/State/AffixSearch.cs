using System.Buffers;
using System.Collections;
using System.Runtime.InteropServices;

namespace AdvoCache.Core;

/// <summary>
/// Finds the keys of a sheet that have a prefix or a suffix. Invariant: they come hottest first, whichever way they were found, since the order in which their slots are freed is state.
/// </summary>
internal static class AffixSearch
{
    /// <summary>On the way from match to match one slot in so many is a stop too, so that the way has many pieces however few they are.</summary>
    private const int SlotsPerStop = 256;

    /// <summary>Their slots.</summary>
    internal static ReadOnlySpan<int> Find(LruMap entries, ReadOnlySpan<byte> affix, AffixMatch matches)
        => CollectionsMarshal.AsSpan(entries.IsSparse ? FindByUse(entries, affix, matches) : FindBySlot(entries, affix, matches));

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

    /// <summary>Looks at them as they lie in memory, then puts the matches in order by a copy of the links (docs/adr/0075).</summary>
    private static List<int> FindBySlot(LruMap entries, ReadOnlySpan<byte> affix, AffixMatch matches)
    {
        var colder = ArrayPool<int>.Shared.Rent(entries.SlotCount);
        var isMatch = new BitArray(entries.SlotCount);
        List<int> stops = [];
        var count = 0;
        for (var slot = 0; slot < entries.SlotCount; slot++)
        {
            ref readonly var entry = ref entries[slot];
            colder[slot] = entry.Colder;
            if (entry.Content.IsNone)
                continue;
            if (matches(entries.ContentIn(slot).Key, affix))
            {
                isMatch[slot] = true;
                count++;
            }
            if (IsStop(slot, isMatch))
                stops.Add(slot);
        }
        if (count > 0)
            LinkStops(CollectionsMarshal.AsSpan(stops), colder, isMatch);
        var found = new List<int>(count);
        for (var slot = entries.HottestSlot; found.Count < count; slot = colder[slot])
        {
            if (isMatch[slot])
                found.Add(slot);
        }
        ArrayPool<int>.Shared.Return(colder);
        return found;
    }

    /// <summary>
    /// Has the link of each stop lead to the next stop. A step is taken from all of them before the next, so that they wait for memory together
    /// (list ranking by sublists: Helman and JáJá, ALENEX 1999).
    /// </summary>
    private static void LinkStops(Span<int> unlinked, int[] colder, BitArray isMatch)
    {
        while (!unlinked.IsEmpty)
        {
            var left = 0;
            foreach (var stop in unlinked)
            {
                var next = colder[stop];
                if (next == EntrySlot.None || IsStop(next, isMatch))
                    continue;
                colder[stop] = colder[next];
                unlinked[left++] = stop;
            }
            unlinked = unlinked[..left];
        }
    }

    private static bool IsStop(int slot, BitArray isMatch) => slot % SlotsPerStop == 0 || isMatch[slot];
}

internal delegate bool AffixMatch(ReadOnlySpan<byte> key, ReadOnlySpan<byte> affix);
