namespace AdvoCache.Core;

/// <summary>
/// Has every node take the digest of a slice of its state at the same place in the log: whole sheets from a number on, until they come to
/// <paramref name="MaxBytes"/>. It changes nothing, and only names the slice. The reply's number is the sheet to go on from, 0 for the first.
/// </summary>
public readonly record struct CompareDigests(SheetNumber From, long MaxBytes) : ICommand<CompareDigests>
{
    public Reply Apply(SheetStore store, SessionId by)
    {
        store.ToCompare = new(store, From, MaxBytes);
        return new(Refusal.None, store.CommandIndex, store.ToCompare.Next.Value);
    }

    public void Write(ref ByteWriter writer)
    {
        writer.Signed(From.Value);
        writer.Signed(MaxBytes);
    }

    public static CompareDigests Read(ref ByteReader reader) => new(new(reader.Signed()), reader.Signed());
}
