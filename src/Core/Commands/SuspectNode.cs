namespace AdvoCache.Core;

/// <summary>
/// A run of a node has fallen silent, and nobody knows whether it is dead, cut off or hangs: its sessions end as vanished ones. Their locks live out their time, and so long their sheets linger, because
/// clients that it still talks to hold them as far as they know. Answers how many sessions.
/// </summary>
public readonly record struct SuspectNode(NodeRun Run, long LingerMs) : ICommand<SuspectNode>
{
    public Reply Apply(SheetStore store, SessionId by)
    {
        store.LingerForLocksOf(Run);
        return new(Refusal.None, store.CommandIndex, store.LoseNode(Run, LingerMs, keepLocks: true));
    }

    public void Write(ref ByteWriter writer)
    {
        writer.Fixed64(Run.Value);
        writer.Signed(LingerMs);
    }

    public static SuspectNode Read(ref ByteReader reader) => new(new(reader.Fixed64()), reader.Signed());
}
