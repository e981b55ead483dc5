using System.Globalization;

namespace AdvoCache.Tests.Log.Polling;

/// <summary>A thread of a test's own, with the scheduling policy that Linux tells of it.</summary>
internal sealed class ScheduledThread
{
    internal const int Ordinary = 0;
    internal const int Batch = 3;

    private const string OwnFolder = "/proc/thread-self";

    /// <summary>Among the fields of proc_pid_stat(5) behind the thread's name.</summary>
    private const int PolicyAt = 38;

    private volatile string? _folder;

    internal ScheduledThread(Action work) => Done = Task.Factory.StartNew(
        () =>
        {
            _folder = Directory.ResolveLinkTarget(OwnFolder, returnFinalTarget: false)?.FullName;
            work();
        },
        CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).WaitAsync(TimeSpan.FromSeconds(30));

    /// <summary>That of the calling thread.</summary>
    internal static int OwnPolicy => PolicyIn(OwnFolder);

    internal Task Done { get; }

    /// <summary>None before it has begun.</summary>
    internal int? Policy => _folder is { } folder ? PolicyIn(folder) : null;

    internal bool Sleeps => _folder is { } folder && Fields(folder)[0] == "S";

    private static int PolicyIn(string folder) => int.Parse(Fields(folder)[PolicyAt], CultureInfo.InvariantCulture);

    private static string[] Fields(string folder) => File.ReadAllText(Path.Combine(folder, "stat")).Split(") ")[^1].Split(' ');
}
