using System.Collections.Concurrent;
using ZiggyCreatures.Caching.Fusion.Events;

namespace AdvoCache.Extensions.FusionCache;

/// <summary>The locks that one FusionCache holds. Invariant: it keeps none of them alive.</summary>
internal sealed class HeldLocks
{
    private readonly ConcurrentDictionary<WeakReference<FusionLock>, string> _keys = [];
    private volatile bool _isCircuitOpen;

    internal void Add(FusionLock held) => _keys[held.Weakly] = held.Key;

    internal void Remove(FusionLock held) => _keys.TryRemove(held.Weakly, out _);

    /// <summary>
    /// A write to the second level failed: FusionCache will not free the lock of that key. What FusionCache puts before or behind a cache key there is its own affair, so
    /// the lock of a key that is the end of another may go too; it costs that one a second run of the factory at worst.
    /// </summary>
    internal void FreeAfterFailedWrite(string secondLevelKey)
        => Free(key => secondLevelKey.EndsWith(key, StringComparison.Ordinal) || secondLevelKey.StartsWith(key, StringComparison.Ordinal));

    /// <summary>FusionCache also forgets a lock whose write it never begins: when the value cannot be serialized, and while its circuit breaker is open.</summary>
    internal void FreeAfterSkippedWrites(FusionCacheEventsHub events)
    {
        events.Distributed.SerializationError += (_, entry) => Free(entry.Key.Equals);
        events.Distributed.CircuitBreakerChange += (_, circuit) => _isCircuitOpen = !circuit.IsClosed;
        events.Set += (_, entry) =>
        {
            if (_isCircuitOpen)
                Free(entry.Key.Equals);
        };
    }

    private void Free(Predicate<string> concerns)
    {
        foreach (var (reference, key) in _keys)
        {
            if (concerns(key) && reference.TryGetTarget(out var held))
                _ = held.DisposeAsync().AsTask();
        }
    }
}
