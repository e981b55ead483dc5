namespace AdvoCache.Core;

/// <summary>Tells all nodes that clients of a sheet are far behind at one of them. It changes nothing; how the nodes slow its writers is not the store's business.</summary>
public readonly record struct SlowWriters(SheetNumber Sheet) : ICommand<SlowWriters>
{
    public Reply Apply(SheetStore store, SessionId by)
    {
        if (store.TryFindSheet(Sheet, out var sheet))
            store.Record(EventKind.WritersSlowed, sheet, SessionId.None, []);
        return new(Refusal.None, store.CommandIndex);
    }

    public void Write(ref ByteWriter writer) => writer.Signed(Sheet.Value);

    public static SlowWriters Read(ref ByteReader reader) => new(new(reader.Signed()));
}
