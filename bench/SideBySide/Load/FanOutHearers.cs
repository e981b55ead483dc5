namespace AdvoCache.Bench.Load;

/// <summary>Connections that only listen, to one writer.</summary>
internal sealed class FanOutHearers(int count) : ILoad
{
    private long _heard;

    /// <summary>From the write to each hearing.</summary>
    internal Latencies Deliveries { get; } = new();

    /// <summary>How many writes all of them have heard, on average. For any thread.</summary>
    internal long WritesHeard => Volatile.Read(ref _heard) / count;

    internal bool HaveHeard(long writes) => _heard == writes * count;

    public TimeSpan Ask() => Timeout.InfiniteTimeSpan;

    public void Answered(Connection connection, long ticks, bool succeeded)
    {
    }

    public void Heard(Connection connection, ReadOnlySpan<byte> message)
    {
        if (!Payload.TryReadTime(message, out var sentAt))
            return;
        Volatile.Write(ref _heard, _heard + 1);
        Deliveries.Add(connection.ReceivedAt - sentAt);
    }
}
