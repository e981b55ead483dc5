using AdvoCache.Log;

namespace AdvoCache.Host.Connections;

/// <summary>
/// Outboxes with little in them, which a thread writes itself instead of waking another: several in one system call (docs/adr/0061). For one thread at a time.
/// Invariant: an outbox that was added is written by nobody else until <see cref="Write"/> has come to it.
/// </summary>
/// <param name="atOnce">How many leave together, <see cref="GroupSend.MaxSends"/> at most.</param>
/// <param name="beforePart">Is called before each such part, but not before a smaller rest.</param>
internal sealed class WriteGroup(int atOnce = GroupSend.MaxSends, Action? beforePart = null)
{
    private readonly List<Outbox> _outboxes = [];
    private readonly Send[] _sends = new Send[atOnce];

    /// <summary>How many wait to be written.</summary>
    internal int Count => _outboxes.Count;

    /// <summary>Takes on what waits in the outbox, if it is little; otherwise that is flushed. <see cref="Write"/> is to follow soon.</summary>
    internal void Add(Outbox outbox)
    {
        if (outbox.TryBeginHere())
            _outboxes.Add(outbox);
    }

    /// <summary>Writes them as far as their sockets take it, and never waits.</summary>
    internal void Write()
    {
        for (var first = 0; first < _outboxes.Count; first += atOnce)
        {
            var count = Math.Min(atOnce, _outboxes.Count - first);
            if (count == atOnce)
                beforePart?.Invoke();
            WritePart(first, _sends.AsSpan(0, count));
        }
        _outboxes.Clear();
    }

    private void WritePart(int first, Span<Send> sends)
    {
        for (var i = 0; i < sends.Length; i++)
            sends[i] = _outboxes[first + i].Begun;
        if (sends.Length > 1)
            GroupSend.Try(sends);
        for (var i = 0; i < sends.Length; i++)
            _outboxes[first + i].Write(sends[i].Sent);
        sends.Clear();
    }
}
