namespace AdvoCache.Log;

/// <summary>
/// Sends a little to each of many sockets in one system call (docs/adr/0061). It only ever tries: what it has not sent, for whatever reason, the caller writes to the stream,
/// which waits for room and tells of failures. So it is on all systems but Linux on x86-64, and where the call is refused.
/// </summary>
public static class GroupSend
{
    /// <summary>How many sends a group has at most.</summary>
    public const int MaxSends = AioContext.MaxTransfers;

    /// <summary>A longer one is left to the caller, because they are copied.</summary>
    public const int MaxBytesEach = AioContext.MaxBytesEach;

    private static readonly Lock Gate = new();
    private static readonly AioContext.Transfer[] Writes = new AioContext.Transfer[MaxSends];

    /// <summary>One for as long as the process lives.</summary>
    private static readonly AioContext? Context = AioContext.TryCreate();

    /// <summary>Sends what the sockets take at once, and notes that in each. No write may be under way on any of the streams.</summary>
    /// <exception cref="ArgumentOutOfRangeException">They are more than <see cref="MaxSends"/>.</exception>
    /// <exception cref="IOException">The system does not tell what it has sent.</exception>
    public static void Try(Span<Send> sends)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(sends.Length, MaxSends);
        if (Context is null)
            return;
        lock (Gate)
        {
            var writes = Writes.AsSpan(0, sends.Length);
            for (var number = 0; number < sends.Length; number++)
            {
                var (stream, bytes) = sends[number];
                writes[number] = bytes.Span.TryCopyTo(Context.Buffer(number)) ? new(stream as LoopStream, bytes.Length) : default;
            }
            Context.Write(writes);
            for (var number = 0; number < sends.Length; number++)
                sends[number].Sent = writes[number].Done;
            writes.Clear();
        }
    }
}

/// <summary>Bytes for a stream of <see cref="EventLoops.StreamOf"/>; nothing is sent to any other.</summary>
public record struct Send(Stream Stream, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>How many of the bytes are sent.</summary>
    public int Sent { get; internal set; }
}
