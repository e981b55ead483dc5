namespace AdvoCache.Core;

/// <summary>
/// Gets that have their place among the writes of a session: heats their keys, in their order. The node that was asked answers them when it has applied this.
/// The body is a run of keys as <see cref="ByteWriter.Bytes"/> writes them. Unlike a <see cref="Touch"/> it also reaches what the writes just before it have set.
/// </summary>
public readonly record struct TouchKeys(ReadOnlyMemory<byte> Keys) : ICommand<TouchKeys>
{
    public Reply Apply(SheetStore store, SessionId by)
    {
        if (!store.TryFindSession(by, out var session))
            return new(Refusal.SessionUnknown, store.CommandIndex);
        var sheet = session.Sheet;
        var reader = new ByteReader(Keys);
        for (var done = 0; TryReadKey(ref reader, out var key); done++)
        {
            if (done % Lookahead.MaxKeys == 0 && !reader.AtEnd)
                LookAhead(reader, store, sheet);
            if (store.TryFindLive(sheet, key, out var entry))
                sheet.Entries.Heat(entry);
        }
        return new(Refusal.None, store.CommandIndex, Sheet: sheet);
    }

    public void Write(ref ByteWriter writer) => writer.Bytes(Keys.Span);

    public static TouchKeys Read(ref ByteReader reader) => new(reader.Bytes());

    private static bool TryReadKey(scoped ref ByteReader reader, out ReadOnlySpan<byte> key)
    {
        key = reader.Bytes().Span;
        return !reader.Failed;
    }

    private static void LookAhead(ByteReader reader, SheetStore store, Sheet sheet)
    {
        var ahead = new Lookahead(store);
        for (var count = 0; count < Lookahead.MaxKeys && TryReadKey(ref reader, out var key); count++)
            ahead.AddGet(sheet, key);
        _ = ahead.Read();
    }
}
