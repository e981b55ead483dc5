namespace AdvoCache.Log;

/// <summary>
/// Bytes on this node that this build cannot read: damaged on its disk, or written by a newer version. The node stops rather than
/// differ from the others. The message is for the operator.
/// </summary>
public sealed class DamagedLogException : Exception
{
    /// <summary>What is wrong, without advice.</summary>
    private readonly string _finding;

    private DamagedLogException(string message, string? finding = null)
        : base(message)
        => _finding = finding ?? message;

    /// <summary>An older copy of the directory would make this node forget what it acknowledged.</summary>
    private const string Advice = "move its data directory away and start it with an empty one; a node alone needs its backup (docs/operating.md)";

    internal static DamagedLogException Entry(long entry)
        => new($"log entry {entry} is damaged on this node or was written by a newer version: upgrade this node, or {Advice}", $"entry {entry} is damaged or of a newer version");

    internal static DamagedLogException GivenUp(long entry)
        => new($"the other nodes go on without log entry {entry}, which was committed here: did they come back with older copies of their data directories? Keep this one,"
            + " it may have acknowledged writes that they have not: either start the cluster over with it, or start this node with an empty one (docs/operating.md)");

    internal static DamagedLogException Directory(string directory, string reason)
        => new($"the log in {directory} is damaged or incomplete. If the other nodes run, {Advice}. The log says: {reason}", reason);

    internal static DamagedLogException Gone(string directory)
        => new($"the log that this node had is not in {directory}/log any more: is its volume mounted? If it is lost, {Advice}");

    internal static DamagedLogException Nothing(string directory)
        => new($"there is no log in {directory}: a cluster starts over with the state of a node that has one");

    internal static DamagedLogException Members(long version)
        => new($"the table of members set by change {version} was written by a newer version: upgrade this node");

    /// <summary>The same for an operator who has no cluster that this node could join.</summary>
    internal DamagedLogException InRecovery(string directory)
        => new($"the cluster cannot start over with {directory}: {_finding}. Keep it, and choose another node or a backup (docs/operating.md)");
}
