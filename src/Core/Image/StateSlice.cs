namespace AdvoCache.Core;

/// <summary>
/// The part of a state that one comparison looks at: whole sheets from a number on, until they come to a size, but one at least. Equal states give equal slices.
/// A view of the store: to be used before that changes next.
/// </summary>
public sealed class StateSlice
{
    /// <summary>Digests of different forms say nothing about each other. The hundreds count the rules for where a slice ends.</summary>
    public const int Form = 200 + StateImage.Version;

    /// <summary>What a sheet counts for beside what is in it. More than the image has of it: the applier stands still for every sheet, but only for the entries of small ones (docs/adr/0119).</summary>
    private const long SheetBytes = 1024;

    /// <summary>What each session, lock and waiter counts for beside its key.</summary>
    private const int BookkeepingBytes = 64;

    /// <summary>About what the image has of a slot beside key and value.</summary>
    private const long SlotBytes = 16;

    private readonly List<Sheet> _sheets = [];

    internal StateSlice(SheetStore store, SheetNumber from, long maxBytes)
    {
        Store = store;
        var bytes = 0L;
        foreach (var sheet in store.SheetsInOrder(from))
        {
            if (_sheets.Count > 0 && bytes >= maxBytes)
            {
                Next = sheet.Number;
                return;
            }
            _sheets.Add(sheet);
            bytes += SizeOf(sheet);
        }
    }

    /// <summary>The number of the sheet to go on from; 0 when there is none behind these.</summary>
    public SheetNumber Next { get; }

    /// <summary>The number of the last sheet that the whole state has made.</summary>
    public SheetNumber Newest => new(Store.LastSheetNumber);

    internal SheetStore Store { get; }

    internal IReadOnlyList<Sheet> Sheets => _sheets;

    private static long SizeOf(Sheet sheet)
        => SheetBytes + sheet.Entries.Bytes + (sheet.Entries.SlotCount * SlotBytes) + ((long)sheet.Collaborators * BookkeepingBytes)
            + sheet.Locks.All.Sum(static held => (1L + (held.Waiters?.Count ?? 0)) * (held.Key.Length + BookkeepingBytes));
}
