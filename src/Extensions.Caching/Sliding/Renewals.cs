using System.Collections.Concurrent;
using AdvoCache.Client;
using Microsoft.Extensions.Logging;

namespace AdvoCache.Extensions.Caching.Sliding;

/// <summary>
/// The uses that move a sliding expiration and that the cluster does not know of yet, by key of the sheet. Invariant: a use is noted here until the cluster and the local copy
/// have a value whose end it does not move, or none, or until it is too long ago to count.
/// </summary>
internal sealed class Renewals(AdvoCacheClient client, TimeProvider time, ILogger logger) : IDisposable, IAsyncDisposable
{
    private static readonly TimeSpan LastWords = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, Renewal> _byKey = new(StringComparer.Ordinal);
    private volatile bool _isHurrying;
    private volatile bool _isDisposed;

    internal AdvoCacheClient Client => client;

    internal TimeProvider Time => time;

    internal ILogger Logger => logger;

    /// <summary>The process ends: no use waits for its quarter.</summary>
    internal bool IsHurrying => _isHurrying;

    internal bool IsDisposed => _isDisposed;

    /// <summary>May be called again: a container disposes a service once for each type that it is registered as.</summary>
    public void Dispose()
    {
        _isDisposed = true;
        foreach (var renewal in _byKey.Values)
            renewal.Dispose();
    }

    /// <summary>Tells of all uses that wait for their quarter to end, if that goes fast.</summary>
    public async ValueTask DisposeAsync()
    {
        if (client.State == ConnectionState.Connected)
            await HurryAsync().WaitAsync(LastWords).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Dispose();
    }

    /// <summary>Notes a use of a value with this lifetime. The task is that of the write if one is due now.</summary>
    internal Task Use(string key, Lifetime lifetime, long now)
    {
        // A renewal that has just ended takes no use, and has left the table.
        while (lifetime.IsMovedBy(now) && !_isDisposed)
        {
            if (_byKey.GetOrAdd(key, static (key, all) => new(key, all), this).TryNote(lifetime, now, out var told))
                return told;
        }
        return Task.CompletedTask;
    }

    /// <summary>Whether a use that is not told yet makes a value with this lifetime live on.</summary>
    internal bool KeepsAlive(string key, Lifetime lifetime, long now) => _byKey.TryGetValue(key, out var renewal) && lifetime.LivesOnBy(renewal.LatestUse, now);

    internal void Remove(string key, Renewal ended) => _byKey.TryRemove(new(key, ended));

    private async Task HurryAsync()
    {
        _isHurrying = true;
        foreach (var renewal in _byKey.Values)
            renewal.Proceed();
        // One write may begin the next.
        while (_byKey.Values.Select(static renewal => renewal.Writing).OfType<Task>().ToArray() is [_, ..] writes)
            await Task.WhenAll(writes).ConfigureAwait(false);
    }
}
