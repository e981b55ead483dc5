using AdvoCache.Core;

namespace AdvoCache.Log;

/// <summary>
/// Orders the end of what is due: on the leader when something comes due, and on any node when a read meets a due entry.
/// Finding it is a look at the top of the expiry index, never a scan.
/// </summary>
internal sealed class Eviction(CacheNode node, ReplicatedStore store, ClusterClock clock, TimeProvider time, TimeSpan longestSleep)
{
    /// <summary>What comes due within such a time goes together.</summary>
    internal static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly System.Threading.Lock _gate = new();
    private Task<bool>? _running;

    /// <summary>Brings cluster time to this node's reading of it. All who ask share one order at a time; one that was given before carries an earlier time, so another may have to follow.</summary>
    internal async Task<bool> EvictDueAsync()
    {
        var wanted = clock.Now;
        do
        {
            Task<bool> order;
            lock (_gate)
                order = _running = _running is { IsCompleted: false } ? _running : OrderAsync();
            if (!await order)
                return false;
        }
        while (node.Read(Moment.Earlier(wanted, clock.Now), static (state, moment) => state.Now < moment));
        return true;
    }

    /// <summary>The leader's loop.</summary>
    internal async Task RunAsync(CancellationToken token)
    {
        while (true)
        {
            // From here on whatever comes due sooner raises the signal, so nothing slips in between the look and the sleep.
            store.WakeBefore = Moment.Never;
            var due = node.Read(0, static (state, _) => state.Expiry.NextDue);
            var now = clock.Now;
            if (due <= now)
            {
                // One order ends only so much, and the ends of everybody's locks stand behind the rest.
                var hasBacklog = await OrderAsync().WaitAsync(token) && node.Read(0, static (state, _) => state.Expiry.NextDue <= state.Now);
                if (!hasBacklog)
                    await Task.Delay(Pause, time, token);
                continue;
            }
            var sleep = due == Moment.Never || due.Milliseconds - now.Milliseconds > longestSleep.TotalMilliseconds
                ? longestSleep
                : TimeSpan.FromMilliseconds(due.Milliseconds - now.Milliseconds);
            store.WakeBefore = now.After((long)sleep.TotalMilliseconds);
            await store.DueSooner.WaitAsync(sleep, token);
        }
    }

    /// <summary>The stamp of its entry brings the time. This node's reading may be void when the order reaches a leader.</summary>
    private async Task<bool> OrderAsync() => await node.SubmitAsync(default(Evict), SessionId.None) is not null;
}
