namespace AdvoCache.Host.Connections;

/// <summary>
/// How much may wait for one client, and for all clients of a node together: many that do not read, the tabs of laptops that sleep say, would take the node's memory
/// long before one of them is at its own limit. Over the second those are cut off for whom more than a little has waited longest (docs/adr/0079).
/// Invariant: an array of shared frames counts once, for as long as a backlog has it. Its lock is taken within an outbox's, never around one.
/// </summary>
internal sealed class OutboxLimits(long bytes, long bytesOfAll = long.MaxValue)
{
    /// <summary>So much is a little. What waits for a client is counted in steps of this.</summary>
    internal const int StepBytes = 64 * 1024;

    private readonly Lock _gate = new();
    private readonly LinkedList<Backlog> _oldestFirst = [];

    /// <summary>How many backlogs have each shared array.</summary>
    private readonly Dictionary<byte[], int> _holders = [];
    private long _counted;

    internal long Bytes => bytes;

    internal bool AllExceeded => Volatile.Read(ref _counted) > bytesOfAll;

    /// <summary>Begins to count what will leave an outbox together.</summary>
    internal Backlog Begin(Outbox outbox)
    {
        lock (_gate)
            return new(this, outbox);
    }

    /// <summary>Cuts clients off until the limit for all holds. Hold no outbox's lock.</summary>
    internal void Enforce()
    {
        while (AllExceeded && Oldest() is { } backlog)
            backlog.Outbox.CutOffFor(backlog);
    }

    private Backlog? Oldest()
    {
        lock (_gate)
            return _oldestFirst.First?.Value;
    }

    /// <summary>What counts until it is written or given up. To be used under its outbox's lock.</summary>
    internal sealed class Backlog
    {
        private readonly OutboxLimits _limits;
        private readonly LinkedListNode<Backlog> _place;
        private readonly List<byte[]> _shared = [];

        internal Backlog(OutboxLimits limits, Outbox outbox) => (_limits, Outbox, _place) = (limits, outbox, limits._oldestFirst.AddLast(this));

        internal Outbox Outbox { get; }

        internal long CopiedBytes { get; private set; }

        internal void AddCopied(long bytes)
        {
            CopiedBytes += bytes;
            lock (_limits._gate)
                _limits._counted += bytes;
        }

        internal void AddShared(byte[] array)
        {
            _shared.Add(array);
            lock (_limits._gate)
            {
                if ((_limits._holders[array] = _limits._holders.GetValueOrDefault(array) + 1) == 1)
                    _limits._counted += array.Length;
            }
        }

        /// <summary>Once.</summary>
        internal void End()
        {
            lock (_limits._gate)
            {
                _limits._oldestFirst.Remove(_place);
                _limits._counted -= CopiedBytes;
                foreach (var array in _shared)
                {
                    if (--_limits._holders[array] == 0 && _limits._holders.Remove(array))
                        _limits._counted -= array.Length;
                }
            }
        }
    }
}
