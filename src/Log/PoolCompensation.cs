namespace AdvoCache.Log;

/// <summary>
/// Gives the thread pool another thread for as long as one of its own sleeps. By itself it adds two a second, and Raft's heartbeats, which run there, cannot wait so long (docs/adr/0087).
/// </summary>
internal readonly ref struct PoolCompensation
{
    /// <summary>Clients decide how many come to sleep.</summary>
    private const int MaxThreads = 256;

    private static readonly Lock Changing = new();
    private static int _added;

    private readonly bool _hasAdded;

    private PoolCompensation(bool hasAdded) => _hasAdded = hasAdded;

    /// <summary>For any thread that is about to sleep long; to be disposed of when it has woken.</summary>
    internal static PoolCompensation Begin() => new(Thread.CurrentThread.IsThreadPoolThread && TryAdd(1));

    public void Dispose()
    {
        if (_hasAdded)
            TryAdd(-1);
    }

    private static bool TryAdd(int threads)
    {
        lock (Changing)
        {
            ThreadPool.GetMinThreads(out var workers, out var ports);
            if (_added + threads > MaxThreads || !ThreadPool.SetMinThreads(workers + threads, ports))
                return false;
            _added += threads;
            return true;
        }
    }
}
