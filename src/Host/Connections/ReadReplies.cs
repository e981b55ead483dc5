using AdvoCache.Log;

namespace AdvoCache.Host.Connections;

/// <summary>
/// Writes the replies to reads on the thread that has answered them. An event loop that answers one client after the other writes to several in one system call (docs/adr/0066).
/// Invariant: none of them waits while the loop turns to its sockets.
/// </summary>
/// <param name="tryPutOff">See <see cref="EventLoops.TryPutOff"/>.</param>
internal sealed class ReadReplies(Func<Action, bool> tryPutOff)
{
    /// <summary>More gain nothing, and the first of them would wait longer.</summary>
    internal const int MostTogether = 16;

    [ThreadStatic]
    private static ReadReplies? _ofThisThread;

    private readonly WriteGroup _group = new(MostTogether);
    private Action? _write;

    internal static ReadReplies OfThisThread => _ofThisThread ??= new(EventLoops.TryPutOff);

    /// <summary>Much is left to the outboxes' writers.</summary>
    internal void Flush(Outbox outbox)
    {
        _group.Add(outbox);
        if (_group.Count == MostTogether || !tryPutOff(_write ??= _group.Write))
            _group.Write();
    }
}
