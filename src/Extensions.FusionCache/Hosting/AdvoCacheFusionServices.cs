using AdvoCache.Client;
using AdvoCache.Extensions.Caching;
using AdvoCache.Extensions.FusionCache;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using ZiggyCreatures.Caching.Fusion;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Puts FusionCache over AdvoCache.</summary>
public static class AdvoCacheFusionServices
{
    /// <summary>
    /// Makes AdvoCache this FusionCache's second level, backplane and distributed locker. It uses the <see cref="AdvoCacheClient"/> that is registered, or one of its own
    /// when the options say where its sheet is. A serializer must be chosen beside it.
    /// </summary>
    /// <param name="builder">The FusionCache.</param>
    /// <param name="options">How it lies in the sheet; null: the defaults, over the client that is registered.</param>
    /// <exception cref="ArgumentException">The options cannot be right.</exception>
    public static IFusionCacheBuilder WithAdvoCache(this IFusionCacheBuilder builder, AdvoCacheFusionOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        options ??= new();
        options.Validate();
        builder.Services.AddClientOf(options.Cache);
        var cacheName = builder.CacheName;
        builder.Services.TryAddKeyedSingleton(cacheName, (provider, _) => new AdvoCacheDistributedLocker(provider.ClientOf(options.Cache), options));
        // Registered, so that the container disposes it; keyed, so that it is nobody else's distributed cache.
        builder.Services.TryAddKeyedSingleton(cacheName, (provider, _) => new AdvoCacheDistributedCache(
            provider.ClientOf(options.Cache),
            options.Cache with { KeyPrefix = Names.Entries(options, cacheName) },
            provider.GetService<ILogger<AdvoCacheDistributedCache>>())
        {
            WriteFailed = LockerOf(provider).Held.FreeAfterFailedWrite,
            Superseded = new(provider.ClientOf(options.Cache)),
            RemovesWhenTooLarge = true,
        });
        return builder
            .WithDistributedCache(provider => provider.GetRequiredKeyedService<AdvoCacheDistributedCache>(cacheName))
            .WithBackplane(provider => new AdvoCacheBackplane(
                provider.ClientOf(options.Cache), options, provider.GetService<ILogger<AdvoCacheBackplane>>()))
            .WithDistributedLocker(LockerOf)
            .WithPostSetup((provider, cache) => LockerOf(provider).Held.FreeAfterSkippedWrites(cache.Events));

        AdvoCacheDistributedLocker LockerOf(IServiceProvider provider) => provider.GetRequiredKeyedService<AdvoCacheDistributedLocker>(cacheName);
    }
}
