using Microsoft.Extensions.Logging;

namespace AdvoCache.Log;

/// <summary>Sends this node's latest snapshot to a node whose log ends before it, and replaces one that has gone bad (docs/adr/0095).</summary>
internal sealed class SnapshotServer(DurableLog log, ReplicatedStore store, LogRetention retention, VolumeGuard volume, TimeProvider time, ILogger logger)
{
    /// <summary>The other followers get past a new snapshot meanwhile.</summary>
    private static readonly TimeSpan ReplacementShownAfter = TimeSpan.FromSeconds(1);

    /// <summary>Who is turned away asks again at once, so he is kept waiting when there is no replacement.</summary>
    private static readonly TimeSpan TryAgainAfter = TimeSpan.FromSeconds(5);

    internal async Task SendAsync(LinkSocket link, string name, CancellationToken token)
    {
        if (store.LatestSnapshot is not { } latest)
        {
            await link.SendAsync(LinkHandshake.Refused("it has no snapshot"), token);
            return;
        }
        retention.Sending(name, latest.Index);
        await Task.Yield(); // off the socket's thread, on which Raft may wait
        if (latest.FindDamage() is { } damage)
        {
            // Otherwise it was deleted for a newer one, or has been replaced.
            if (latest == store.LatestSnapshot)
            {
                logger.SnapshotUnreadable(Path.GetFileName(latest.Path), name, damage);
                await ReplaceAsync(latest, token);
            }
            await link.SendAsync(LinkHandshake.Refused("it could not read its snapshot"), token);
            return;
        }
        await using var file = latest.Open();
        logger.SnapshotSent(name, latest.Index, latest.FileBytes);
        await StateTransfer.BeginAsync(link, new(latest.Index, latest.Term, log.Promises.Term, Incarnation: 0), token);
        await StateTransfer.SendAsync(link, file, token);
        // It closes the link when it has everything; the last of it may still be on its way.
        await link.ReceiveAsync(token);
    }

    /// <summary>It waits for no entry: without the node that asks there may be no majority.</summary>
    private async Task ReplaceAsync(SnapshotFile damaged, CancellationToken token)
    {
        volume.LookAgain();
        var neededBytes = damaged.FileBytes + VolumeGuard.ReserveBytes;
        if (volume.RoomLeft < neededBytes)
            logger.SnapshotFailed($"it needs {neededBytes} free bytes, the volume has {volume.RoomLeft}");
        else
            await log.BetweenEntriesAsync(() => store.ReplaceSnapshotAsync(damaged)).Unwrap().WaitAsync(token);
        await Task.Delay(ReplacementShownAfter, time, token);
        if (store.LatestSnapshot != damaged)
            return;
        store.ShowNewestSnapshot();
        if (store.LatestSnapshot == damaged)
            await Task.Delay(TryAgainAfter, time, token);
    }
}
