using System.Buffers;
using System.Collections;
using System.Runtime.CompilerServices;

namespace AdvoCache.Core;

/// <summary>
/// The keys and values of a sheet that had not come to their end when this was made, to be read hottest first, while the state goes on. They are lent, and the links between them
/// copied as they lie in memory: following those takes long, and is left to the reader (docs/adr/0075). Several may read at once, each with a <see cref="Cursor"/>.
/// The links of a large sheet are copied in steps (<see cref="CopyNext"/>), and nobody reads before the last (docs/adr/0128).
/// </summary>
public sealed class LiveEntries
{
    /// <summary>More than a sheet of the default capacity has.</summary>
    public const int SlotsPerStep = 16 * 1024;

    private readonly Loan _loan;
    private readonly Moment _now;
    private byte[][] _pages;
    private Link[] _links;

    /// <summary>Beside the links, if they were asked for.</summary>
    private Moment[]? _ends;
    private Uncopied? _uncopied;
    private int _count;

    /// <param name="sheet">Of the store.</param>
    /// <param name="store">Which nobody may change meanwhile.</param>
    /// <param name="withEnds">Whether the reader wants to know when each ends.</param>
    public LiveEntries(Sheet sheet, SheetStore store, bool withEnds)
    {
        var entries = sheet.Entries;
        var links = entries.IsSparse ? entries.Count : entries.SlotCount;
        _loan = entries.Lend(store.Index);
        _now = store.Now;
        _pages = entries.Pages();
        _links = ArrayPool<Link>.Shared.Rent(links);
        _ends = withEnds ? GC.AllocateUninitializedArray<Moment>(links) : null;
        Bytes = entries.Bytes + ((long)links * (Unsafe.SizeOf<Link>() + (withEnds ? sizeof(long) : 0))) + ((long)_pages.Length * nint.Size);
        if (entries.IsSparse)
        {
            CopyByUse(entries);
            return;
        }
        Start = new(entries.HottestSlot, Taken: 0);
        _uncopied = new(entries.Slots, into: this);
        if (CopyNext())
            entries.Slots.TellOfChanges(_uncopied);
    }

    /// <summary>Whether all links are copied.</summary>
    public bool IsComplete => _uncopied is null;

    /// <exception cref="InvalidOperationException">It is not complete.</exception>
    public int Count => IsComplete ? _count : throw new InvalidOperationException("The links are not all copied.");

    public Cursor Start { get; }

    /// <summary>About what it keeps in memory until it is returned, keys and values included.</summary>
    public long Bytes { get; }

    /// <summary>
    /// Copies more links, while nobody changes the store; answers whether others are left. To be called soon, and until none are: so long the state copies the link of each slot that it changes.
    /// </summary>
    public bool CopyNext()
    {
        if (_uncopied?.CopyNext() is false)
            _uncopied = null;
        return !IsComplete;
    }

    /// <summary>The next one, while fewer than <see cref="Count"/> are <see cref="Cursor.Taken"/>. Its end is never unless ends were asked for.</summary>
    public (KeyAndValue Content, Moment ExpiresAt) Read(ref Cursor cursor)
    {
        var next = cursor.Next;
        while (_links[next].Content.IsNone)
            next = _links[next].Colder;
        var (link, end) = (_links[next], _ends?[next] ?? Moment.Never);
        cursor = new(link.Colder, cursor.Taken + 1);
        return (ContentPages.Read(_pages[link.Content.Page], link.Content.Offset), end);
    }

    /// <summary>Afterwards, what was read may change. Who forgets it does no harm but to speed.</summary>
    public void Return()
    {
        _loan.Return();
        ArrayPool<Link>.Shared.Return(_links);
        (_pages, _links, _ends) = ([], [], null);
    }

    private void CopyByUse(LruMap entries)
    {
        var link = 0;
        foreach (var entry in entries.HottestFirst)
        {
            Copy(entries[entry.Slot], link, link + 1);
            link++;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Copy(in EntrySlot entry, int link, int colder)
    {
        var isLive = !entry.Content.IsNone && entry.ExpiresAt > _now;
        _links[link] = new(isLive ? entry.Content : default, colder);
        _ends?[link] = entry.ExpiresAt;
        _count += isLive ? 1 : 0;
    }

    /// <summary>Where a reader stands, and how many it has read.</summary>
    public readonly record struct Cursor(int Next, int Taken);

    /// <summary>Of an entry that has ended the content is nowhere.</summary>
    private readonly record struct Link(ContentPlace Content, int Colder);

    /// <summary>The slots whose links are still to be copied. Invariant: each is copied once, in its turn or before its first change.</summary>
    private sealed class Uncopied(EntrySlots slots, LiveEntries into) : ICopyUnderWay
    {
        /// <summary>Slots that are added later are no part of it.</summary>
        private readonly int _end = slots.Count;
        private int _next;
        private BitArray? _isSaved;

        public bool IsThrough => _next == _end;

        public void Save(int slot, in EntrySlot before)
        {
            if (slot < _next || slot >= _end || (_isSaved ??= new(_end))[slot])
                return;
            into.Copy(before, slot, before.Colder);
            _isSaved[slot] = true;
        }

        internal bool CopyNext()
        {
            var behind = int.Min(_next + SlotsPerStep, _end);
            for (var slot = _next; slot < behind; slot++)
            {
                ref readonly var entry = ref slots[slot];
                if (_isSaved?[slot] is not true)
                    into.Copy(entry, slot, entry.Colder);
            }
            _next = behind;
            // Or a sheet that does not change would keep all that was copied.
            slots.ForgetCopiesThatAreThrough();
            return !IsThrough;
        }
    }
}
