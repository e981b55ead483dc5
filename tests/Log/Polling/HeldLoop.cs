using AdvoCache.Log;
using AdvoCache.Tests.Log.Raft;

namespace AdvoCache.Tests.Log.Polling;

/// <summary>A client that keeps the thread which reads its message. Whatever arrives until it is disposed is there together for the loop's next round.</summary>
internal sealed class HeldLoop : IDisposable
{
    private readonly TaskCompletionSource _held = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _released = new();

    internal static async Task<HeldLoop> HoldAsync(EventLoops loops)
    {
        var (near, far) = ConnectedPair.Sockets();
        using var client = far;
        await using var stream = loops.StreamOf(near);
        var hold = new HeldLoop();
#pragma warning disable CA2025 // The byte is read before the stream is closed.
        _ = stream.AfterNextByte(hold.Keep);
#pragma warning restore CA2025
        await client.SendAsync(new byte[1]);
        await hold._held.Task.WaitAsync(TimeSpan.FromSeconds(30));
        return hold;
    }

    public void Dispose() => _released.TrySetResult();

    private void Keep()
    {
        _held.SetResult();
        _released.Task.Wait();
    }
}

internal static class NextByte
{
    /// <summary>Does something on the thread that notices the byte.</summary>
    internal static async Task AfterNextByte(this Stream stream, Action then, int room = 1)
    {
        Assert.Equal(1, await stream.ReadAsync(new byte[room]).ConfigureAwait(false));
        then();
    }
}
