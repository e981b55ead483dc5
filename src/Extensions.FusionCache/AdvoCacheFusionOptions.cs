using AdvoCache.Extensions.Caching;
using ZiggyCreatures.Caching.Fusion;

namespace AdvoCache.Extensions.FusionCache;

/// <summary>How FusionCache lies in a sheet. Immutable.</summary>
public sealed record AdvoCacheFusionOptions
{
    /// <summary>
    /// How the second level behaves, and where the sheet is. Its key prefix, here <c>fusion:</c> unless it is set, and the name of the FusionCache head the keys of
    /// entries, messages and locks: caches of one name share them, caches of different names share nothing.
    /// </summary>
    public AdvoCacheDistributedCacheOptions Cache { get; init; } = new();

    /// <summary>
    /// How long a message of the backplane stays in the sheet for those that are cut off. Who was away for longer, and from so many changes that the nodes
    /// have forgotten some, may keep an old value in its memory until that expires. Default: 5 minutes.
    /// </summary>
    public TimeSpan MessageLifetime { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>How long the others wait at most for a holder of a lock that has died unnoticed; one that lives renews it. Default: 30 s.</summary>
    public TimeSpan LockTimeToLive { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long a lock is held at most. FusionCache forgets some when the second level fails, and each would block its key. A factory that takes longer may run in another process too.
    /// Default: 5 minutes, at most a day.
    /// </summary>
    public TimeSpan MaxLockDuration { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>FusionCache's <see cref="FusionCacheInternalStrings.TagCacheKeyPrefix"/>, if that was changed: the backplane keeps removals of tags in order by it.</summary>
    public string TagKeyPrefix { get; init; } = FusionCacheInternalStrings.DefaultTagCacheKeyPrefix;

    internal string KeyPrefix => Cache.KeyPrefix ?? "fusion:";

    internal void Validate()
    {
        ArgumentNullException.ThrowIfNull(Cache);
        Cache.Validate();
        ArgumentException.ThrowIfNullOrEmpty(TagKeyPrefix);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(MessageLifetime, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(LockTimeToLive, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(MaxLockDuration, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(MaxLockDuration, TimeSpan.FromDays(1));
    }
}
