namespace AdvoCache.Log;

/// <summary>A line of their own for crowds of reads: in the thread pool's, Raft's heartbeats would stand behind all of them (docs/adr/0098).</summary>
public static class ReadScheduler
{
    private static readonly TaskScheduler Line = new ConcurrentExclusiveSchedulerPair(TaskScheduler.Default, Environment.ProcessorCount, maxItemsPerTask: 8).ConcurrentScheduler;

    /// <summary>Is completed by a thread of the pool, behind all reads that are in the line now.</summary>
    public static Task NextTurnAsync() => RunAsync(static _ => { }, state: null);

    internal static Task RunAsync(Action<object?> read, object? state) => Task.Factory.StartNew(read, state, CancellationToken.None, TaskCreationOptions.HideScheduler, Line);
}
