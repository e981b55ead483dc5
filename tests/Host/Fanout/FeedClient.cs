using System.Text;
using AdvoCache.Host.Connections;

namespace AdvoCache.Tests.Host.Fanout;

/// <summary>A client's outbox, and what was written to its socket, one write after the other. Its messages have one byte each.</summary>
internal sealed class FeedClient
{
    private readonly WrittenStream _stream = new();

    internal FeedClient(long limitBytes = long.MaxValue, OutboxWriters? writers = null)
    {
        Outbox = new(_stream, writers ?? new(), new(limitBytes), () => WasCutOff.TrySetResult());
    }

    internal Outbox Outbox { get; }

    internal TaskCompletionSource WasCutOff { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    internal bool HasMore => _stream.Writes.Reader.TryPeek(out _);

    /// <summary>Queues a reply and sends what waits.</summary>
    internal void Answer(string reply)
    {
        Outbox.Text(Encoding.UTF8.GetBytes(reply));
        ReadReplies.OfThisThread.Flush(Outbox);
    }

    /// <summary>The next write as it is.</summary>
    internal Task<byte[]> NextBytes() => _stream.Writes.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(10));

    /// <summary>The payloads of the next write; each is a byte long, behind a header of two.</summary>
    internal async Task<string> Next() => PayloadsOf(await NextBytes());

    internal static string PayloadsOf(byte[] frames) => Encoding.UTF8.GetString([.. frames.Where(static (_, at) => at % 3 == 2)]);
}
