using System.Runtime.CompilerServices;

namespace AdvoCache.Core;

/// <summary>
/// Brings into the processor's cache what the next sets or gets will touch. Each goes from bucket to slot to record and waits for memory at each step; here a step is taken
/// for all of them before the next, so that they wait together (group prefetching: Chen, Ailamaki, Gibbons and Mowry, ICDE 2004). Invariant: it changes nothing.
/// </summary>
public ref struct Lookahead(SheetStore store)
{
    /// <summary>How many keys it takes.</summary>
    public const int MaxKeys = 64;

    /// <summary>Fewer have too little to wait for together.</summary>
    public const int MinKeys = 4;

    /// <summary>Few keys lie deeper in their bucket.</summary>
    private const int BucketSteps = 3;

    private Searches _searches;
    private int _count;

    /// <summary>A key that the session is about to set.</summary>
    public void AddSet(SessionId by, scoped ReadOnlySpan<byte> key)
    {
        if (store.TryFindSession(by, out var session))
            _searches[_count++] = new() { By = session, Hash = KeyTable.HashOf(key) };
    }

    /// <summary>A key of the sheet that is about to be read.</summary>
    public void AddGet(Sheet sheet, scoped ReadOnlySpan<byte> key) => _searches[_count++] = new() { Entries = sheet.Entries, Hash = KeyTable.HashOf(key) };

    /// <summary>Answers a sum that means nothing: without it the compiler could leave the reads out.</summary>
    /// <remarks>The loops are short on purpose. A processor looks a few hundred instructions ahead, and only the reads among those wait together (docs/adr/0060).</remarks>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public int Read()
    {
        var searches = _searches[.._count];
        var sum = 0;
        foreach (ref var search in searches)
            search.Entries = search.By?.Sheet.Entries ?? search.Entries;
        foreach (ref var search in searches)
            search.Slot = search.Entries.FirstInBucket(search.Hash);
        for (var step = 0; step < BucketSteps; step++)
        {
            foreach (ref var search in searches)
                search.GoOn();
        }
        foreach (ref var search in searches)
            sum += search.IsAbsent ? 0 : search.Entries.ReadAhead(search.Content);
        foreach (ref var search in searches)
            sum += search.By is null || search.IsAbsent ? 0 : search.ReadNeighbours();
        return sum;
    }

    private struct Search
    {
        /// <summary>Who sets it; none for a get.</summary>
        internal Session? By;
        internal LruMap Entries;
        internal int Hash;
        internal int Slot;

        /// <summary>Of the last slot that it has looked at.</summary>
        internal ContentPlace Content;

        internal readonly bool IsAbsent => Slot == EntrySlot.None;

        /// <summary>To the next slot of the bucket, unless this one has the hash.</summary>
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        internal void GoOn()
        {
            if (IsAbsent)
                return;
            ref readonly var slot = ref Entries[Slot];
            Content = slot.Content;
            // Without a branch: a wrong guess of the processor would take back the reads behind it.
            Slot += (slot.NextInBucket - Slot) * (slot.Hash == Hash ? 0 : 1);
        }

        /// <summary>The slots that a set links anew; in the queue of ends they are mostly the same.</summary>
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        internal readonly int ReadNeighbours()
        {
            ref readonly var slot = ref Entries[Slot];
            return ReadLinks(slot.Hotter) + ReadLinks(slot.Colder) + ReadLinks(Entries.HottestSlot);
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        private readonly int ReadLinks(int slot) => slot == EntrySlot.None ? 0 : Entries[slot].Hotter + Entries[slot].Later;
    }

    [InlineArray(MaxKeys)]
    private struct Searches
    {
        private Search _first;
    }
}
