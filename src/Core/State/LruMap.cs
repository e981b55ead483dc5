using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace AdvoCache.Core;

/// <summary>
/// The entries of one sheet: found by key in O(1), kept in the order of their last use in O(1), and in the order of their ends in O(log n) at most.
/// Invariant: table, list, ends (but for what never ends) and slots hold the same entries, and no two of them have one place in the pages.
/// </summary>
public sealed class LruMap : IEntrySlots
{
    /// <summary>Of an entry. A part of <see cref="MakeRoom"/>, so the same in all builds.</summary>
    internal const int BookkeepingBytes = 64;

    private const int SparseSlotsPerEntry = 8;
    private const int None = EntrySlot.None;

    /// <summary>A sweep passes about so many slots in the time that it takes to remove one entry by itself.</summary>
    private const int SweptSlotsPerRemoval = 5;

    private ContentPages _contents = new();
    private EntrySlots _slots = new();
    private KeyTable _byKey;
    private LruList _byUse;
    private EndOrder _ends;
    private List<int> _freeSlots = [];
    private Loan? _lent;

    /// <summary>What was set up to here counts as lent for good, because it was lent again before it was returned.</summary>
    private LogIndex _lentForGood;

    internal LruMap(Sheet sheet)
    {
        Sheet = sheet;
        BeginTables(orderStamp: 0);
    }

    public Sheet Sheet { get; }

    public int Count => _byKey.Count;

    /// <summary>What keys and values take together, bookkeeping aside.</summary>
    public long Bytes { get; private set; }

    /// <summary>What the entries take in memory: keys and values, and about as much for each as its bookkeeping does.</summary>
    public long SizeBytes => Bytes + ((long)Count * BookkeepingBytes);

    /// <summary>In bytes, of all values that it has had since it was made or restored. For this process alone.</summary>
    public HighWaterMark LongestValue { get; } = new();

    /// <summary>Another whenever the order of use has changed without any change of the entries. For this process alone.</summary>
    public long OrderStamp => _byUse.Heatings;

    /// <summary>Of the pages that they lie in.</summary>
    internal long PageBytes => _contents.Bytes;

    /// <summary>The entries in the order of their last use. The one at hand may be removed on the way.</summary>
    public HottestFirstWalk HottestFirst => new(this);

    internal Entry Coldest => EntryAt(_byUse.Coldest);

    /// <summary>Slots that were used and are free again, in the order in which they will be reused (last first). Part of the state.</summary>
    public IReadOnlyList<int> FreeSlots => _freeSlots;

    internal int SlotCount => _slots.Count;

    /// <summary>Others after <see cref="Shrink"/>.</summary>
    internal EntrySlots Slots => _slots;

    /// <summary>Whether so many slots are free that a look at each costs more time or memory than following the order of use.</summary>
    public bool IsSparse => Count < SlotCount / SparseSlotsPerEntry;

    internal int HottestSlot => _byUse.Hottest;

    /// <summary>The end and the version of the entry that ends first; (never, none) when none ever does.</summary>
    internal (Moment At, LogIndex Version) FirstEnd => _ends.First is not None and var first ? (_slots[first].ExpiresAt, _slots[first].Version) : (Moment.Never, LogIndex.None);

    /// <summary>Of a sheet of which an entry ends some time.</summary>
    internal Entry FirstToEnd => EntryAt(_ends.First);

    internal ref readonly EntrySlot this[int slot] => ref _slots[slot];

    ref readonly EntrySlot IEntrySlots.this[int slot] => ref _slots[slot];

    public bool TryFind(ReadOnlySpan<byte> key, out Entry entry)
    {
        var slot = _byKey.Find(key, KeyTable.HashOf(key));
        entry = EntryAt(slot);
        return slot != None;
    }

    public bool TryFind(int slot, out Entry entry)
    {
        entry = EntryAt(slot);
        return (uint)slot < (uint)_slots.Count && !_slots[slot].Content.IsNone;
    }

    /// <summary>
    /// From now on the keys and values that are here may be read at any time, by any thread: those whose <see cref="Entry.Content"/> was taken
    /// stay as they are, whatever happens to the entry, until they are returned.
    /// </summary>
    /// <param name="now">The store's index.</param>
    public Loan Lend(LogIndex now)
    {
        if (_lent is { IsReturned: false })
            _lentForGood = _lent.UpTo;
        return _lent = new(now);
    }

    /// <summary>Lends them as they are, with their order, versions and ends.</summary>
    internal LentEntries Lend(LogIndex now, IBlockStore blocks) => new(Lend(now), Pages(), _slots.BeginCopy(blocks), HottestSlot);

    /// <summary>The slot at which the search for a key with that hash begins, or none.</summary>
    internal int FirstInBucket(int hash) => _byKey.FirstInBucket(hash);

    /// <summary>See <see cref="ContentPages.ReadAhead"/>.</summary>
    internal int ReadAhead(ContentPlace place) => _contents.ReadAhead(place);

    /// <summary>See <see cref="ContentPages.Search"/>.</summary>
    internal PlaceSet Search(ReadOnlySpan<byte> affix, AffixMatch matches) => _contents.Search(affix, matches);

    /// <summary>That keys and values lie in now, by their numbers.</summary>
    internal byte[][] Pages() => _contents.Pages();

    internal KeyAndValue ContentIn(int slot) => _contents[_slots[slot].Content];

    KeyAndValue IEntrySlots.ContentIn(int slot) => ContentIn(slot);

    /// <summary>Sets the value of a key, which becomes the hottest; a new one has no end. The bytes are copied.</summary>
    internal Entry Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, LogIndex version)
    {
        var hash = KeyTable.HashOf(key);
        var slot = _byKey.Find(key, hash);
        if (slot == None)
        {
            slot = TakeSlot();
            Fill(slot, key, value, hash);
            _byKey.Add(slot);
            _byUse.LinkAsHottest(slot);
        }
        else
        {
            _byUse.Heat(slot);
            Replace(slot, key, value);
        }
        _slots.Change(slot).Version = version;
        return EntryAt(slot);
    }

    /// <summary>Sets when an entry ends.</summary>
    internal void EndAt(in Entry entry, Moment at)
    {
        _ends.Remove(entry.Slot);
        _slots.Change(entry.Slot).ExpiresAt = at;
        if (at != Moment.Never)
            _ends.Add(entry.Slot);
    }

    internal void Heat(in Entry entry) => _byUse.Heat(entry.Slot);

    /// <summary>Removes an entry; its content stays as it is for whoever holds it.</summary>
    internal void Remove(in Entry entry) => RemoveEach([entry.Slot]);

    /// <summary>The same for the entries in these slots, which become free in this order.</summary>
    internal void Remove(ReadOnlySpan<int> slots)
    {
        if (slots.Length <= SlotCount / SweptSlotsPerRemoval)
            RemoveEach(slots);
        else if (slots.Length < Count)
            Sweep(slots);
        else
            Clear(slots);
    }

    /// <summary>Moves the entries to new tables without free slots, the hottest to the first. Copies under way keep the old ones.</summary>
    internal void Shrink()
    {
        var (former, hottest) = (_slots, HottestSlot);
        (_slots, _freeSlots) = (new(), []);
        BeginTables(OrderStamp);
        for (var from = hottest; from != None; from = former[from].Colder)
        {
            var slot = _slots.Add();
            _slots.Change(slot) = former[from] with { Earlier = EndOrder.NotQueued, Later = HeapPlace.Outside };
            _byUse.LinkAsColdest(slot);
            EndAt(EntryAt(slot), former[from].ExpiresAt);
        }
        _byKey.Build(SlotCount);
        _contents.CloseCurrent();
        EmptySparsePages();
    }

    /// <summary>Puts back what a state image holds: entries hottest first, in their slots, then the free slots in order. False: it cannot be.</summary>
    internal bool TryRestore(int slot, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, LogIndex version, Moment expiresAt)
    {
        AddSlotsTo(slot);
        if (!IsUnknown(slot))
            return false;
        Fill(slot, key, value, KeyTable.HashOf(key));
        _byUse.LinkAsColdest(slot);
        _slots.Change(slot).Version = version;
        EndAt(EntryAt(slot), expiresAt);
        return true;
    }

    internal bool TryRestoreFreeSlot(int slot)
    {
        AddSlotsTo(slot);
        if (!IsUnknown(slot))
            return false;
        _slots.Change(slot).Earlier = EndOrder.NotQueued;
        _freeSlots.Add(slot);
        return true;
    }

    /// <summary>Only from here on are the entries counted and found. False: a key came twice, or a slot is neither used nor free.</summary>
    internal bool TryEndRestore()
    {
        var used = SlotCount - _freeSlots.Count;
        _byKey.Build(used);
        return Count == used && _byKey.HasEachKeyOnce();
    }

    /// <summary>Of slots that are all empty.</summary>
    [MemberNotNull(nameof(_byKey), nameof(_byUse), nameof(_ends))]
    private void BeginTables(long orderStamp)
    {
        _byKey = new(_slots, _contents);
        _byUse = new(_slots, orderStamp);
        _ends = new(_slots);
    }

    /// <summary>While restoring: whether the slot was neither filled nor listed as free; a free one is marked as not queued.</summary>
    private bool IsUnknown(int slot) => _slots[slot].Earlier != EndOrder.NotQueued && _slots[slot].Content.IsNone;

    private Entry EntryAt(int slot) => new(this, slot);

    private int TakeSlot()
    {
        if (_freeSlots.Count == 0)
            return _slots.Add();
        var slot = _freeSlots[^1];
        _freeSlots.RemoveAt(_freeSlots.Count - 1);
        return slot;
    }

    private void AddSlotsTo(int slot)
    {
        while (_slots.Count <= slot)
            _slots.Add();
    }

    private void Fill(int slot, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, int hash)
    {
        _slots.Change(slot) = new() { Content = _contents.Add(key, value), Hash = hash, ExpiresAt = Moment.Never, Earlier = EndOrder.NotQueued, Later = HeapPlace.Outside };
        Bytes += key.Length + value.Length;
        LongestValue.Note(value.Length);
    }

    private void Replace(int slot, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        ref var known = ref _slots.Change(slot);
        Bytes += value.Length - _contents[known.Content].Value.Length;
        LongestValue.Note(value.Length);
        if (!IsLent(known.Version) && _contents.TryOverwrite(known.Content, value))
            return;
        _contents.Remove(known.Content);
        known.Content = _contents.Add(key, value);
        EmptySparsePages();
    }

    /// <summary>Pages are tidied behind the last, so that nothing is moved that is about to go.</summary>
    private void RemoveEach(ReadOnlySpan<int> slots)
    {
        foreach (var slot in slots)
        {
            _byKey.Remove(slot);
            Empty(slot);
            _freeSlots.Add(slot);
        }
        EmptySparsePages();
    }

    /// <summary>Leaves the same state as <see cref="RemoveEach"/>, but goes through all slots as they lie in memory and searches for nothing (docs/adr/0077).</summary>
    private void Sweep(ReadOnlySpan<int> slots)
    {
        var goes = new BitArray(SlotCount);
        foreach (var slot in slots)
            goes[slot] = true;
        _ends.RemoveFromHeap(slot => goes[slot]);
        for (var slot = 0; slot < SlotCount; slot++)
        {
            if (goes[slot])
                Empty(slot);
        }
        _freeSlots.AddRange(slots);
        _byKey.Rebuild();
        for (var slot = 0; slot < SlotCount; slot++)
        {
            if (_contents.IsInSparsePage(_slots[slot].Content))
                _contents.Move(ref _slots.Change(slot).Content);
        }
        EmptySparsePages();
    }

    /// <summary>The same where none stays: no entry is taken out of anything (docs/adr/0134).</summary>
    private void Clear(ReadOnlySpan<int> slots)
    {
        for (var slot = 0; slot < SlotCount; slot++)
            _slots.Change(slot) = default;
        _freeSlots.AddRange(slots);
        (_contents, Bytes) = (new(), 0);
        BeginTables(OrderStamp);
    }

    /// <summary>Takes the entry out of all but the table of keys.</summary>
    private void Empty(int slot)
    {
        _ends.Remove(slot);
        _byUse.Unlink(slot);
        Bytes -= ContentIn(slot).Length;
        _contents.Remove(_slots[slot].Content);
        _slots.Change(slot) = default;
    }

    private bool IsLent(LogIndex version)
    {
        // Or each set would wait for memory to learn it again.
        if (_lent is { IsReturned: true })
            _lent = null;
        return version <= _lentForGood || (_lent is not null && version <= _lent.UpTo);
    }

    /// <summary>Moves what is left in pages that have too little in them. To be called when records were given up and no slot has them any more.</summary>
    private void EmptySparsePages()
    {
        while (_contents.TryFindSparse(out var page))
        {
            for (var place = default(ContentPlace); _contents.TryMoveNext(page, ref place);)
            {
                var left = _contents[place];
                var slot = _byKey.Find(left.Key, KeyTable.HashOf(left.Key));
                if (slot != None && _slots[slot].Content == place)
                    _slots.Change(slot).Content = _contents.Add(left.Key, left.Value);
            }
            _contents.Drop(page);
        }
    }
}
