using AdvoCache.Core;

namespace AdvoCache.Log;

/// <summary>
/// Has the leader evict when all sheets together take more than its node is to hold. Its loop gives one order at a time, which waits behind the clients' writes;
/// when those outrun it, the entries that bring them carry orders too (docs/adr/0103). Invariant: a state that is far over the limit grows no further.
/// </summary>
internal sealed class MemoryLimit(Func<long> sizeBytes, long maxBytes)
{
    /// <summary>Before a command is tried again that the queue had no room for.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    /// <summary>So much too much is left to the loop, which needs fewer orders: each looks at every sheet.</summary>
    private readonly long _slackBytes = Math.Max(ReplicatedStore.GrowthBytes, maxBytes / 16);

    /// <summary>Growth that no order has been carried for yet.</summary>
    private long _owedBytes;

    internal MakeRoom Order => new(maxBytes);

    /// <summary>How often an entry with so many commands is to end with <see cref="Order"/>. For the proposer, once for each entry.</summary>
    internal long OrdersFor(int entryBytes, int commands)
    {
        if (sizeBytes() - maxBytes <= _slackBytes)
            return 0;
        (var orders, _owedBytes) = Math.DivRem(_owedBytes + entryBytes + (commands * MakeRoom.GrowthPerCommand), MakeRoom.MinFreedBytes);
        return orders;
    }

    /// <summary>The leader's loop.</summary>
    internal async Task RunAsync(CacheNode node, Signal grown, TimeProvider time, CancellationToken token)
    {
        while (true)
        {
            if (node.Read(0, static (state, _) => state.SizeBytes) <= maxBytes)
                await grown.WaitAsync(Timeout.InfiniteTimeSpan, token);
            else if (await node.SubmitAsync(Order, SessionId.None).WaitAsync(token) is null)
                await Task.Delay(Pause, time, token);
        }
    }
}
