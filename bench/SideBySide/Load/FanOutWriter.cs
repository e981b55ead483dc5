using System.Diagnostics;

namespace AdvoCache.Bench.Load;

/// <summary>
/// One connection that writes what others hear: either at a pace, or in a closed loop with so many unanswered. It has a thread of its own, as a writer elsewhere
/// would: behind a hundred hearers on one thread it would wait for them longer than for the server.
/// </summary>
internal sealed class FanOutWriter(LoadRun run, FanOutHearers hearers, Payload payload, int keys, int depth, Pace? pace) : ILoad
{
    /// <summary>Writes that not everybody has heard of: a server that answers before it delivers may not run away from its subscribers.</summary>
    private const int MaxUnheard = 512;

    private static readonly TimeSpan LookForHearersEvery = TimeSpan.FromMicroseconds(100);

    private readonly Connection _connection = run.Connections[0];
    private volatile bool _isEnding;

    internal long Written { get; private set; }

    /// <summary>Until <see cref="End"/>, and everything is answered.</summary>
    internal void Write() => run.Run(this, Timeout.InfiniteTimeSpan, () => _isEnding && _connection.Unanswered == 0);

    /// <summary>From another thread: nothing more is written.</summary>
    internal void End() => _isEnding = true;

    public TimeSpan Ask()
    {
        if (_isEnding)
            return Timeout.InfiniteTimeSpan;
        var now = Stopwatch.GetTimestamp();
        if (pace is null)
            Refill(now);
        while (pace?.TryTake(now, out var due) == true)
            Set(due);
        _connection.Send(run.Epoll);
        return pace?.UntilNext(now) ?? (_connection.Unanswered == 0 ? LookForHearersEvery : Timeout.InfiniteTimeSpan);
    }

    public void Answered(Connection connection, long ticks, bool succeeded)
    {
        if (!succeeded)
            throw new IOException("A write was refused.");
    }

    public void Heard(Connection connection, ReadOnlySpan<byte> message)
    {
    }

    private void Refill(long now)
    {
        while (_connection.Unanswered < depth && Written - hearers.WritesHeard < MaxUnheard)
            Set(now);
    }

    private void Set(long now)
    {
        _connection.Set((int)(Written % keys), payload.SentAt(now), now);
        Written++;
    }
}
