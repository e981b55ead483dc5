using AdvoCache.Client;
using AdvoCache.Extensions.Caching;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers AdvoCache as the distributed cache.</summary>
public static class AdvoCacheDistributedCacheServices
{
    /// <summary>
    /// Adds AdvoCache as <see cref="IDistributedCache"/> and so as the second level of HybridCache. It uses the <see cref="AdvoCacheClient"/> that is registered,
    /// or one of its own when the options say where its sheet is.
    /// </summary>
    /// <param name="services">The services.</param>
    /// <param name="options">How the cache lies in its sheet; null: the defaults, over the client that is registered.</param>
    /// <exception cref="ArgumentException">The options cannot be right.</exception>
    public static IServiceCollection AddAdvoCacheDistributedCache(this IServiceCollection services, AdvoCacheDistributedCacheOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        options ??= new();
        options.Validate();
        services.AddClientOf(options);
        services.AddSingleton(provider => new AdvoCacheDistributedCache(provider.ClientOf(options), options, provider.GetService<ILogger<AdvoCacheDistributedCache>>()));
        services.AddSingleton<IDistributedCache>(static provider => provider.GetRequiredService<AdvoCacheDistributedCache>());
        return services;
    }

    /// <summary>Registers the cache's own client if it has one. It is everybody's unless the application has another for other things.</summary>
    internal static void AddClientOf(this IServiceCollection services, AdvoCacheDistributedCacheOptions options)
    {
        if (options.Client is not { } client)
            return;
        client.Validate();
        services.TryAddKeyedSingleton(client, (provider, _) => AdvoCacheClient.Start(
            client with { LeaveOnDispose = false }, provider.GetService<ILoggerFactory>()?.CreateLogger(typeof(AdvoCacheClient).FullName ?? nameof(AdvoCacheClient))));
        var alias = ServiceDescriptor.Singleton(provider => provider.GetRequiredKeyedService<AdvoCacheClient>(client));
        services.TryAdd(alias);
        // By its alias, if that counts. Or the container, asked for that later, would dispose the client before the cache.
        services.TryAddKeyedSingleton(client, (provider, _) => new OwnClient(
            services.LastOrDefault(static service => service.ServiceType == typeof(AdvoCacheClient) && !service.IsKeyedService) == alias
                ? provider.GetRequiredService<AdvoCacheClient>()
                : provider.GetRequiredKeyedService<AdvoCacheClient>(client)));
    }

    internal static AdvoCacheClient ClientOf(this IServiceProvider provider, AdvoCacheDistributedCacheOptions options)
        => options.Client is { } own ? provider.GetRequiredKeyedService<OwnClient>(own).Client : provider.GetRequiredService<AdvoCacheClient>();

    private sealed record OwnClient(AdvoCacheClient Client);
}
