using AdvoCache.Core;
using Microsoft.Extensions.Logging.Abstractions;

namespace AdvoCache.Log;

/// <summary>What a stopped node's directory holds: its newest snapshot and the committed rest of its log, applied without any cluster.</summary>
internal static class StoredState
{
    /// <summary>Reads it as a start does, and so also tidies up what a crash has left. Nobody else may use the directory.</summary>
    /// <exception cref="DamagedLogException">A node could not start with it.</exception>
    internal static async Task<SheetStore> ReadAsync(string dataDirectory)
    {
        var (time, logger) = (TimeProvider.System, NullLogger.Instance);
        var snapshots = new SnapshotStore(Path.Combine(dataDirectory, SnapshotStore.Folder), new(long.MaxValue), logger) { FirstAfter = double.PositiveInfinity }; // takes none
        var store = new ReplicatedStore(new(time, TimeSpan.Zero), snapshots, new(time), logger);
        store.Restore();
        await using var log = new DurableLog(Path.Combine(dataDirectory, DurableLog.Folder), store, new(dataDirectory, time, logger), static _ => { });
        snapshots.ThrowIfDamagedBeyond(log.LastEntryIndex);
        await log.InitializeAsync(CancellationToken.None);
        return store.Store;
    }
}
