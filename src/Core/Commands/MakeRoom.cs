namespace AdvoCache.Core;

/// <summary>
/// Evicts until all sheets together take at most <paramref name="Bytes"/> (<see cref="SheetStore.SizeBytes"/>), each time the coldest entry of the largest sheet.
/// The leader orders it when they take more than its node is to hold.
/// </summary>
public readonly record struct MakeRoom(long Bytes) : ICommand<MakeRoom>
{
    /// <summary>What one frees at least, unless less is enough.</summary>
    public const int MinFreedBytes = SheetStore.MaxExpiriesPerAdvance * LruMap.BookkeepingBytes;

    /// <summary>No command adds more bytes to the sheets than these and its own length.</summary>
    public const int GrowthPerCommand = LruMap.BookkeepingBytes + Increment.MostDigits;

    public Reply Apply(SheetStore store, SessionId by)
    {
        store.EvictTo(Bytes);
        return new(Refusal.None, store.CommandIndex);
    }

    public void Write(ref ByteWriter writer) => writer.Signed(Bytes);

    public static MakeRoom Read(ref ByteReader reader) => new(reader.Signed());
}
