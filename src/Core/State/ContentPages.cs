using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace AdvoCache.Core;

/// <summary>
/// The keys and values of one sheet, record behind record in pages, so that the garbage collector has few objects to look at. What is given up stays where
/// it lies until its page has little else (log-structured memory: Rumble, Kejriwal and Ousterhout, FAST 2014); moving the rest is up to the owner of the places.
/// Invariant: only <see cref="TryOverwrite"/> changes what was written, so what was read from here stays as it is whatever happens to its page.
/// </summary>
internal sealed class ContentPages
{
    /// <summary>Of an empty key with an empty value.</summary>
    internal const int MinRecordBytes = Header.Bytes;

    private const int FirstPageBytes = 256;
    private const int PageBytes = 64 * 1024;
    private const int CacheLineBytes = 64;
    private const int RecordsAhead = 8;

    /// <summary>A longer record has a page of its own.</summary>
    private const int MaxSharedBytes = PageBytes / 8;

    /// <summary>A record may have this part of its content to spare, and so many bytes, before a shorter value gets another one. No limit counts them, and pages may double them.</summary>
    private const int SparePart = 8;
    private const int SpareBytes = 16;

    private readonly SlotBlocks<Page> _pages = new();

    /// <summary>Pages that had too little in them when that was noticed.</summary>
    private readonly Stack<int> _sparse = new();

    /// <summary>The page that new records go to.</summary>
    private int _current;

    /// <summary>Chained through <see cref="Page.Live"/>.</summary>
    private int _firstFree;

    /// <summary>Of records that share pages.</summary>
    private long _liveBytes;

    /// <summary>A sum that means nothing: without it the compiler could leave the reads out.</summary>
    private int _readAhead;

    /// <summary>No page has the number 0, so that no place is the default.</summary>
    internal ContentPages() => _pages[_pages.Add()].Bytes = [];

    /// <summary>Of all pages, full or not.</summary>
    internal long Bytes { get; private set; }

    internal KeyAndValue this[ContentPlace place] => Read(_pages[place.Page].Bytes, place.Offset);

    /// <summary>The record that begins there.</summary>
    internal static KeyAndValue Read(byte[] page, int offset)
    {
        ref readonly var header = ref HeaderAt(page, offset);
        return new(page, offset + Header.Bytes, header.KeyLength, header.ValueLength);
    }

    /// <summary>Brings the first three cache lines of a record into the processor's cache, or what lies behind a shorter one: to learn its length would be a wait of its own. Answers a number that means nothing.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal int ReadAhead(ContentPlace place)
    {
        var page = _pages[place.Page].Bytes;
        return ByteOrZero(page, place.Offset) + ByteOrZero(page, place.Offset + CacheLineBytes) + ByteOrZero(page, place.Offset + (2 * CacheLineBytes));
    }

    /// <summary>All of them, by their numbers.</summary>
    internal byte[][] Pages()
    {
        var pages = new byte[_pages.Count][];
        for (var page = 0; page < pages.Length; page++)
            pages[page] = _pages[page].Bytes;
        return pages;
    }

    /// <summary>The records whose keys match, also some that were given up. All are read as they lie in memory.</summary>
    internal PlaceSet Search(ReadOnlySpan<byte> affix, AffixMatch matches)
    {
        var found = new PlaceSet(_pages.Count);
        for (var number = 0; number < _pages.Count; number++)
        {
            var page = _pages[number];
            for (var offset = 0; offset < page.Used;)
            {
                var header = HeaderAt(page.Bytes, offset);
                // Only a record says where the next begins. The later ones are probably as long.
                _readAhead += ByteOrZero(page.Bytes, offset + (RecordsAhead * header.RecordBytes));
                if (matches(page.Bytes.AsSpan(offset + Header.Bytes, header.KeyLength), affix))
                    found.Add(new(number, offset));
                offset += header.RecordBytes;
            }
        }
        return found;
    }

    /// <summary>Copies both to a new record.</summary>
    internal ContentPlace Add(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var room = (key.Length + value.Length + 3) & ~3;
        var place = Take(Header.Bytes + room);
        var bytes = _pages[place.Page].Bytes;
        HeaderAt(bytes, place.Offset) = new() { KeyLength = key.Length, ValueLength = value.Length, Room = room };
        var content = bytes.AsSpan(place.Offset + Header.Bytes, room);
        key.CopyTo(content);
        value.CopyTo(content[key.Length..]);
        return place;
    }

    /// <summary>Puts another value behind the key, if the record has room for it and not far too much. Nobody may be reading it.</summary>
    internal bool TryOverwrite(ContentPlace place, ReadOnlySpan<byte> value)
    {
        var bytes = _pages[place.Page].Bytes;
        ref var header = ref HeaderAt(bytes, place.Offset);
        var length = header.KeyLength + value.Length;
        if (length > header.Room || header.Room - length > (length / SparePart) + SpareBytes)
            return false;
        header.ValueLength = value.Length;
        value.CopyTo(bytes.AsSpan(place.Offset + Header.Bytes + header.KeyLength));
        return true;
    }

    /// <summary>Gives a record up.</summary>
    internal void Remove(ContentPlace place)
    {
        ref var page = ref _pages[place.Page];
        var length = HeaderAt(page.Bytes, place.Offset).RecordBytes;
        var isNoted = IsSparse(place.Page);
        page.Live -= length;
        if (length <= MaxSharedBytes)
            _liveBytes -= length;
        if (!isNoted)
            NoteIfSparse(place.Page);
    }

    /// <summary>Whether there is a record, in a page with too little in it.</summary>
    internal bool IsInSparsePage(ContentPlace place) => !place.IsNone && IsSparse(place.Page);

    /// <summary>Copies a record to a new one, and gives it up.</summary>
    internal void Move(ref ContentPlace place)
    {
        var content = this[place];
        Remove(place);
        place = Add(content.Key, content.Value);
    }

    /// <summary>A page that has too little in it: its owner is to add again what is left of it, and to drop it.</summary>
    internal bool TryFindSparse(out int page)
    {
        while (_sparse.TryPop(out page))
        {
            if (IsSparse(page))
                return true;
        }
        return false;
    }

    /// <summary>The first record of a page, and the one behind another; none behind the last. Those that were given up are among them, unless all were.</summary>
    internal bool TryMoveNext(int page, ref ContentPlace place)
    {
        var next = place.IsNone ? 0 : place.Offset + HeaderAt(_pages[page].Bytes, place.Offset).RecordBytes;
        place = new(page, next);
        return next < _pages[page].Used && _pages[page].Live > 0;
    }

    internal void Drop(int page)
    {
        _liveBytes -= _pages[page].Live;
        Bytes -= _pages[page].Bytes.Length;
        _pages[page] = new() { Bytes = [], Live = _firstFree };
        _firstFree = page;
    }

    /// <summary>New records go to another page, so this one may be found sparse.</summary>
    internal void CloseCurrent()
    {
        (var closed, _current) = (_current, 0);
        NoteIfSparse(closed);
    }

    private ContentPlace Take(int length)
    {
        if (length > MaxSharedBytes)
            return TakeFrom(AddPage(length), length);
        if (_pages[_current].Room < length)
        {
            CloseCurrent();
            // Of a small sheet the pages are small.
            _current = AddPage(Math.Max(length, (int)Math.Clamp(_liveBytes, FirstPageBytes, PageBytes)));
        }
        _liveBytes += length;
        return TakeFrom(_current, length);
    }

    private ContentPlace TakeFrom(int number, int length)
    {
        ref var page = ref _pages[number];
        var place = new ContentPlace(number, page.Used);
        page.Used += length;
        page.Live += length;
        return place;
    }

    private int AddPage(int length)
    {
        var number = _firstFree;
        if (number == 0)
            number = _pages.Add();
        else
            _firstFree = _pages[number].Live;
        _pages[number] = new() { Bytes = GC.AllocateUninitializedArray<byte>(length) };
        Bytes += length;
        return number;
    }

    private void NoteIfSparse(int page)
    {
        if (IsSparse(page))
            _sparse.Push(page);
    }

    /// <summary>Whether more than half of a page that is full is given up.</summary>
    private bool IsSparse(int page) => page != _current && _pages[page].Live < _pages[page].Bytes.Length / 2;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int ByteOrZero(byte[] page, int offset) => (uint)offset < (uint)page.Length ? page[offset] : 0;

    private static ref Header HeaderAt(byte[] page, int offset) => ref MemoryMarshal.AsRef<Header>(page.AsSpan(offset, Header.Bytes));

    /// <summary>Pages that were dropped have no bytes.</summary>
    private struct Page
    {
        internal byte[] Bytes;

        /// <summary>Bytes from the start that records lie in, and how many of them are not given up.</summary>
        internal int Used;
        internal int Live;

        internal readonly int Room => Bytes.Length - Used;
    }

    /// <summary>Stands before each key, which the value follows.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Header
    {
        internal const int Bytes = 12;

        internal int KeyLength;
        internal int ValueLength;

        /// <summary>For both together.</summary>
        internal int Room;

        /// <summary>From its start to that of the next record.</summary>
        internal readonly int RecordBytes => Bytes + Room;
    }
}

/// <summary>Where a record lies; the default is nowhere.</summary>
internal readonly record struct ContentPlace(int Page, int Offset)
{
    internal bool IsNone => Page == 0;
}
