using System.Collections;
using System.Runtime.InteropServices;

namespace AdvoCache.Core;

/// <summary>
/// Puts slots in the order of their list. To follow the links from the head would wait for memory at each; so the list is cut into sublists, and a step is taken in all of them
/// before the next (list ranking by sublists: Helman and JáJá, ALENEX 1999).
/// </summary>
internal static class ListRanking
{
    /// <summary>The link of a slot that is not in the list.</summary>
    internal const int Unlisted = -2;

    /// <summary>A sublist begins at each slot whose number is a multiple of this, and at the head.</summary>
    private const int SlotsPerSublist = 256;

    private const int None = EntrySlot.None;

    /// <param name="head">Of a list that is not empty.</param>
    /// <param name="links">For each slot the next one, none, or <see cref="Unlisted"/>.</param>
    /// <param name="isWanted">For each slot.</param>
    /// <param name="wanted">How many are, all of them in the list.</param>
    internal static int[] InOrder(int head, ReadOnlySpan<int> links, BitArray isWanted, int wanted)
    {
        var sublists = new Sublist[SublistAt(links.Length) + 2];
        List<Step> firsts = [];
        for (var slot = 0; slot < links.Length; slot += SlotsPerSublist)
        {
            if (slot != head && links[slot] != Unlisted)
                firsts.Add(new(SublistAt(slot), slot));
        }
        var ofHead = sublists.Length - 1;
        firsts.Add(new(ofHead, head));

        var met = new List<Step>(wanted);
        Walk(CollectionsMarshal.AsSpan(firsts), links, isWanted, sublists, met);

        for (var (sublist, rank) = (ofHead, 0); sublist != None; sublist = sublists[sublist].Next)
        {
            sublists[sublist].Rank = rank;
            rank += sublists[sublist].Wanted;
        }
        var inOrder = new int[wanted];
        foreach (var step in met)
            inOrder[sublists[step.Sublist].Rank++] = step.Slot;
        return inOrder;
    }

    /// <summary>From these steps to the ends of their sublists. Notes the steps onto wanted slots, so those of one sublist in its order.</summary>
    private static void Walk(Span<Step> steps, ReadOnlySpan<int> links, BitArray isWanted, Sublist[] sublists, List<Step> met)
    {
        while (!steps.IsEmpty)
        {
            var left = 0;
            foreach (var step in steps)
            {
                if (isWanted[step.Slot])
                {
                    met.Add(step);
                    sublists[step.Sublist].Wanted++;
                }
                var next = links[step.Slot];
                if (next == None || next % SlotsPerSublist == 0)
                    sublists[step.Sublist].Next = next == None ? None : SublistAt(next);
                else
                    steps[left++] = step with { Slot = next };
            }
            steps = steps[..left];
        }
    }

    private static int SublistAt(int slot) => slot / SlotsPerSublist;

    private readonly record struct Step(int Sublist, int Slot);

    private struct Sublist
    {
        /// <summary>The one that follows it, or none.</summary>
        internal int Next;

        /// <summary>How many of its slots are wanted, and where the next of them goes among all.</summary>
        internal int Wanted;
        internal int Rank;
    }
}
