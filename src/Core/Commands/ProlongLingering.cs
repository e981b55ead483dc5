namespace AdvoCache.Core;

/// <summary>
/// Gives every sheet that lingers <paramref name="Ms"/> more, because clients who came back were kept waiting so long (docs/adr/0135).
/// None has more than <paramref name="LingerMs"/> left by that, so nodes that order it for the same time do not add up.
/// </summary>
public readonly record struct ProlongLingering(long Ms, long LingerMs) : ICommand<ProlongLingering>
{
    public Reply Apply(SheetStore store, SessionId by)
    {
        store.ProlongLingering(Ms, store.Now.After(LingerMs));
        return new(Refusal.None, store.CommandIndex);
    }

    public void Write(ref ByteWriter writer)
    {
        writer.Signed(Ms);
        writer.Signed(LingerMs);
    }

    public static ProlongLingering Read(ref ByteReader reader) => new(reader.Signed(), reader.Signed());
}
