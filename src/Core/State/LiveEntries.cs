using System.Buffers;
using System.Runtime.CompilerServices;

namespace AdvoCache.Core;

/// <summary>
/// The keys and values of a sheet that had not come to their end when this was made, to be read once, hottest first, while the state goes on. They are lent, and the links between them
/// copied as they lie in memory: following those takes long, and is left to the reader (docs/adr/0075). For one thread at a time.
/// </summary>
public sealed class LiveEntries
{
    private readonly Loan _loan;
    private byte[][] _pages;
    private Link[] _links;

    /// <summary>Beside the links, if they were asked for.</summary>
    private Moment[]? _ends;
    private int _next;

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

    /// <summary>How many are still to be read.</summary>
    public int Left { get; private set; }

    /// <summary>About what it keeps in memory until it is returned, keys and values included.</summary>
    public long Bytes { get; }

    /// <summary>The next one, while any are <see cref="Left"/>. Its end is never unless ends were asked for.</summary>
    public (KeyAndValue Content, Moment ExpiresAt) Read()
    {
        while (_links[_next].Content.IsNone)
            _next = _links[_next].Colder;
        var (link, end) = (_links[_next], _ends?[_next] ?? Moment.Never);
        _next = link.Colder;
        Left--;
        return (ContentPages.Read(_pages[link.Content.Page], link.Content.Offset), end);
    }

    /// <summary>Afterwards, what was read may change. Who forgets it does no harm but to speed.</summary>
    public void Return()
    {
        _loan.Return();
        ArrayPool<Link>.Shared.Return(_links);
        (_pages, _links, _ends, Left) = ([], [], null, 0);
    }

    private void CopyBySlot(LruMap entries, Moment now)
    {
        _next = entries.HottestSlot;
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
        Left += isLive ? 1 : 0;
    }

    /// <summary>Of an entry that has ended the content is nowhere.</summary>
    private readonly record struct Link(ContentPlace Content, int Colder);
}
