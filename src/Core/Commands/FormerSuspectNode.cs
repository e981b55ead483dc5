namespace AdvoCache.Core;

/// <summary><see cref="SuspectNode"/> as it stands in logs of earlier builds, which have to be replayed as they were applied: no sheet lingers for its locks. Nobody proposes it.</summary>
public readonly record struct FormerSuspectNode(NodeRun Run, long LingerMs) : ICommand<FormerSuspectNode>
{
    public Reply Apply(SheetStore store, SessionId by)
        => new(Refusal.None, store.CommandIndex, store.LoseNode(Run, LingerMs, keepLocks: true));

    public void Write(ref ByteWriter writer)
    {
        writer.Fixed64(Run.Value);
        writer.Signed(LingerMs);
    }

    public static FormerSuspectNode Read(ref ByteReader reader) => new(new(reader.Fixed64()), reader.Signed());
}
