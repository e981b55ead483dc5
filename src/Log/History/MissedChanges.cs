using System.Collections;

namespace AdvoCache.Log;

/// <summary>Changes of one sheet in the order of the log. They stay as they are whatever the history forgets, and may be read without the gate.</summary>
public sealed class MissedChanges : IEnumerable<Change>
{
    private readonly ArraySegment<Change>[] _runs;

    internal MissedChanges(ArraySegment<Change>[] runs, long bytes) => (_runs, Bytes) = (runs, bytes);

    /// <summary>About how many bytes they are as messages.</summary>
    public long Bytes { get; }

    internal static MissedChanges None { get; } = new([], 0);

    public IEnumerator<Change> GetEnumerator() => _runs.SelectMany(static run => run).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
