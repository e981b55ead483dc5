using Microsoft.Extensions.Logging;

namespace AdvoCache.Log;

/// <summary>
/// Says whether other nodes still need this leader's log. Those that were sent its state do until they have caught up: otherwise they begin anew, and under a steady load for
/// ever (docs/adr/0086). A follower that lags does for a shorter while: it would have to be sent the state, which ends its clients' connections (docs/adr/0127). Thread-safe.
/// </summary>
/// <param name="matchIndex">The last entry that a node is known to have, or -1; null if this node does not lead.</param>
/// <param name="lags">Whether a node that follows this one has yet to get an entry.</param>
/// <param name="roomBytes">What the log may take beyond what it has.</param>
/// <param name="logger">Is told of a node that is given up.</param>
internal sealed class LogRetention(Func<string, long?> matchIndex, Func<long, bool> lags, Func<long> roomBytes, ILogger logger)
{
    /// <summary>The log behind the newest snapshot grows to at most so many times the usual distance between two.</summary>
    internal const int MaxDistances = 4;

    /// <summary>The same for a follower that lags: no snapshot is put off for it.</summary>
    internal const int MaxDistancesOfLag = 1;

    private readonly Lock _gate = new();

    /// <summary>By node, the entry that the state reached up to.</summary>
    private readonly Dictionary<string, long> _sent = [];
    private long _keptEntry;

    /// <summary>To be called before a node is sent the state as of an entry.</summary>
    internal void Sending(string node, long entry)
    {
        lock (_gate)
            _sent[node] = entry;
    }

    /// <summary>Whether the log is to keep what the newest snapshot stands for. To be asked when it would go, and again until the answer is no.</summary>
    /// <param name="entry">That the snapshot reaches up to.</param>
    /// <param name="bytesSince">Of the log behind it. There has to be room for as much again.</param>
    /// <param name="distancesSince">The same in usual distances between two snapshots.</param>
    internal bool Keeps(long entry, long bytesSince, double distancesSince)
    {
        lock (_gate)
        {
            var keeps = HasRoom(MaxDistancesOfLag) && lags(entry);
            foreach (var (node, sent) in _sent)
            {
                var matched = matchIndex(node);
                // It has caught up when a snapshot need not wait for it at all.
                if (matched is null || (matched >= entry && entry != _keptEntry))
                    _sent.Remove(node);
                else if (matched >= entry || sent >= entry)
                    continue;
                else if (HasRoom(MaxDistances))
                    keeps = true;
                else
                    GiveUp(node, bytesSince);
            }
            if (keeps)
                _keptEntry = entry;
            return keeps;
        }

        bool HasRoom(int maxDistances) => distancesSince < maxDistances && bytesSince < roomBytes();
    }

    private void GiveUp(string node, long bytesSince)
    {
        _sent.Remove(node);
        logger.NotCaughtUp(node, bytesSince, roomBytes());
    }
}
