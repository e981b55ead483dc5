using System.Buffers;
using System.Runtime.CompilerServices;

namespace AdvoCache.Core;

/// <summary>
/// The keys and values of a sheet that had not come to their end when this was made, to be read hottest first, while the state goes on. They are lent, and the links between them
/// copied as they lie in memory: following those takes long, and is left to the reader (docs/adr/0075). Several may read at once, each with a <see cref="Cursor"/>.
/// </summary>
public sealed class LiveEntries
{
    private readonly Loan _loan;
    private byte[][] _pages;
    private Link[] _links;

    /// <summary>Beside the links, if they were asked for.</summary>
    private Moment[]? _ends;
    private int _hottest;

    /// <param name="sheet">Of the store.</param>
    /// <param name="store">Which nobody may change meanwhile.</param>
    /// <param name="withEnds">Whether the reader wants to know when each ends.</param>
    public LiveEntries(Sheet sheet, SheetStore store, bool withEnds)
    {
        var entries = sheet.Entries;
        var links = entries.IsSparse ? entries.Count : entries.SlotCount;
        _loan = entries.Lend(store.Index);
        _pages = entries.Pages();
        _links = ArrayPool<Link>.Shared.Rent(links);
        _ends = withEnds ? new Moment[links] : null;
        Bytes = entries.Bytes + ((long)links * (Unsafe.SizeOf<Link>() + (withEnds ? sizeof(long) : 0))) + ((long)_pages.Length * nint.Size);
        if (entries.IsSparse)
            CopyByUse(entries, store.Now);
        else
            CopyBySlot(entries, store.Now);
    }

    public int Count { get; private set; }

    public Cursor Start => new(_hottest, Count);

    /// <summary>About what it keeps in memory until it is returned, keys and values included.</summary>
    public long Bytes { get; }

    /// <summary>The next one, while any are <see cref="Cursor.Left"/>. Its end is never unless ends were asked for.</summary>
    public (KeyAndValue Content, Moment ExpiresAt) Read(ref Cursor cursor)
    {
        var next = cursor.Next;
        while (_links[next].Content.IsNone)
            next = _links[next].Colder;
        var (link, end) = (_links[next], _ends?[next] ?? Moment.Never);
        cursor = new(link.Colder, cursor.Left - 1);
        return (ContentPages.Read(_pages[link.Content.Page], link.Content.Offset), end);
    }

    /// <summary>Afterwards, what was read may change. Who forgets it does no harm but to speed.</summary>
    public void Return()
    {
        _loan.Return();
        ArrayPool<Link>.Shared.Return(_links);
        (_pages, _links, _ends) = ([], [], null);
    }

    private void CopyBySlot(LruMap entries, Moment now)
    {
        _hottest = entries.HottestSlot;
        for (var slot = 0; slot < entries.SlotCount; slot++)
        {
            ref readonly var entry = ref entries[slot];
            Copy(entry, slot, entry.Colder, now);
        }
    }

    private void CopyByUse(LruMap entries, Moment now)
    {
        var link = 0;
        foreach (var entry in entries.HottestFirst)
        {
            Copy(entries[entry.Slot], link, link + 1, now);
            link++;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Copy(in EntrySlot entry, int link, int colder, Moment now)
    {
        var isLive = !entry.Content.IsNone && entry.ExpiresAt > now;
        _links[link] = new(isLive ? entry.Content : default, colder);
        _ends?[link] = entry.ExpiresAt;
        Count += isLive ? 1 : 0;
    }

    /// <summary>Where a reader stands, and how many it has still to read.</summary>
    public readonly record struct Cursor(int Next, int Left);

    /// <summary>Of an entry that has ended the content is nowhere.</summary>
    private readonly record struct Link(ContentPlace Content, int Colder);
}
