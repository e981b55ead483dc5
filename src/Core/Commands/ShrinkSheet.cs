namespace AdvoCache.Core;

/// <summary>
/// Gives back the memory that a sheet kept for entries which are gone. The rest get other slots, which takes time for each.
/// A <see cref="Touch"/> that is under way then misses its entry, the same on every node.
/// </summary>
public readonly record struct ShrinkSheet(SheetNumber Sheet) : ICommand<ShrinkSheet>
{
    public Reply Apply(SheetStore store, SessionId by)
    {
        if (store.TryFindSheet(Sheet, out var sheet))
            sheet.Entries.Shrink();
        return new(Refusal.None, store.CommandIndex);
    }

    public void Write(ref ByteWriter writer) => writer.Signed(Sheet.Value);

    public static ShrinkSheet Read(ref ByteReader reader) => new(new(reader.Signed()));
}
