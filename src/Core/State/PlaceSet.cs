using System.Collections;

namespace AdvoCache.Core;

/// <summary>Some records of a sheet, by their places: so few bits that they stay in the processor's cache, as the records do not. Good until a record is added.</summary>
/// <param name="pages">Above the highest number of a page.</param>
internal sealed class PlaceSet(int pages)
{
    private readonly BitArray?[] _byPage = new BitArray?[pages];

    internal bool IsEmpty { get; private set; } = true;

    internal void Add(ContentPlace place)
    {
        var (bits, bit) = (_byPage[place.Page] ??= new(0), BitOf(place));
        if (bit >= bits.Length)
            bits.Length = (2 * bit) + 1;
        bits[bit] = true;
        IsEmpty = false;
    }

    internal bool Contains(ContentPlace place) => _byPage[place.Page] is { } bits && BitOf(place) < bits.Length && bits[BitOf(place)];

    private static int BitOf(ContentPlace place) => place.Offset / ContentPages.MinRecordBytes;
}
