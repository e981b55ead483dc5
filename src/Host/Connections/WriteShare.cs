namespace AdvoCache.Host.Connections;

/// <summary>
/// How many writes a connection may have on their way: those that pipeline deeply share a budget in equal parts, since other writes of the node
/// wait behind theirs (docs/adr/0096). One for a node; thread-safe.
/// </summary>
internal sealed class WriteShare
{
    /// <summary>Who has no more than this takes no part.</summary>
    internal const int MinWrites = 16;
    private const int MaxWrites = 1024;

    /// <summary>Enough to fill group commits while a disk syncs.</summary>
    private const int Budget = 16 * MaxWrites;

    private int _pipelines;

    internal int Writes => Math.Clamp(Budget / Math.Max(1, Volatile.Read(ref _pipelines)), MinWrites, MaxWrites);

    internal void Join() => Interlocked.Increment(ref _pipelines);

    internal void Leave() => Interlocked.Decrement(ref _pipelines);
}
