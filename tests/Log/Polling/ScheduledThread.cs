using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Polling;

/// <summary>A thread of a test's own, with the scheduling policy that Linux tells of it.</summary>
internal sealed class ScheduledThread
{
    internal const int Ordinary = 0;
    internal const int Batch = 3;

    private volatile string? _folder;

    internal ScheduledThread(Action work) => Done = Task.Factory.StartNew(
        () =>
        {
            _folder = OwnFolder;
            work();
        },
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).WaitAsync(TimeSpan.FromSeconds(30));

    /// <summary>That of the calling thread under /proc, by a name that others can use too.</summary>
    internal static string OwnFolder => Directory.ResolveLinkTarget("/proc/thread-self", returnFinalTarget: false)?.FullName ?? "";

    /// <summary>That of the calling thread.</summary>
    internal static int? OwnPolicy => ThreadStat.In(OwnFolder)?.Policy;

    internal Task Done { get; }

    /// <summary>None unless it is there.</summary>
    internal int? Policy => Stat?.Policy;

    internal bool Sleeps => Stat?.State == 'S';

    private ThreadStat? Stat => _folder is { } folder ? ThreadStat.In(folder) : null;
}
