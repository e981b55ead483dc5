namespace AdvoCache.Core;

/// <summary>
/// Opens a sheet for a client that comes back, and in the same step ends the session that it has given up, if that is one of this sheet. So what is still on its way
/// there, in a node that hangs or in a proxy, cannot overtake what the client asks from now on.
/// </summary>
public readonly record struct ReopenSheet(OpenSheet Open, bool Creates, SessionId Replaced) : ICommand<ReopenSheet>
{
    public Reply Apply(SheetStore store, SessionId by)
    {
        var opened = Creates ? Open.Apply(store, by) : new OpenExistingSheet(Open.Name, Open.PasswordHash).Apply(store, by);
        if (opened.Succeeded && Replaced != by && store.TryFindSession(Replaced, out var former) && former.Sheet == opened.Sheet)
            store.EndSession(former, lingerMs: 0);
        return opened;
    }

    public void Write(ref ByteWriter writer)
    {
        Open.Write(ref writer);
        writer.Bool(Creates);
        writer.Fixed64(Replaced.Node.Value);
        writer.Unsigned(Replaced.Number);
    }

    public static ReopenSheet Read(ref ByteReader reader) => new(OpenSheet.Read(ref reader), reader.Bool(), new(new(reader.Fixed64()), reader.Unsigned()));
}
