namespace AdvoCache.Core;

/// <summary>
/// One key of a sheet, as a view of the sheet's tables: to be used before the store changes next. Whoever wants to read its key and value
/// longer takes <see cref="Content"/> after <see cref="LruMap.Lend"/>.
/// </summary>
public readonly struct Entry
{
    /// <summary>Stands for the <see cref="Slot"/> of a key that is not there.</summary>
    public const int NoSlot = EntrySlot.None;

    private readonly LruMap _entries;

    internal Entry(LruMap entries, int slot)
    {
        _entries = entries;
        Slot = slot;
    }

    public Sheet Sheet => _entries.Sheet;

    /// <summary>The entry's compact id within its sheet, used by touches; free slots are reused.</summary>
    public int Slot { get; }

    public ReadOnlySpan<byte> Key => Content.Key;

    public ReadOnlySpan<byte> Value => Content.Value;

    public KeyAndValue Content => _entries.ContentIn(Slot);

    /// <summary>The index of the last set.</summary>
    public LogIndex Version => _entries[Slot].Version;

    public Moment ExpiresAt => _entries[Slot].ExpiresAt;
}
