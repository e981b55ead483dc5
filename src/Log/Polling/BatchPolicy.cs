using System.Runtime.InteropServices;

namespace AdvoCache.Log;

/// <summary>
/// While a thread has it, its waking takes the processor from no other thread: SCHED_BATCH of sched(7). Its share of the processors stays the same.
/// For the time of a sleep only, since a thread that it started would have that policy for good.
/// </summary>
internal readonly ref partial struct BatchPolicy
{
    private const int CallingThread = 0;
    private const int Ordinary = 0;
    private const int Batch = 3;

    private readonly bool _isTaken;

    private BatchPolicy(bool isTaken) => _isTaken = isTaken;

    /// <summary>For the calling thread, until it disposes of it. Nothing changes unless the system is Linux and allows it, and the thread has the ordinary policy.</summary>
    internal static BatchPolicy Take() => new(OperatingSystem.IsLinux() && Get(CallingThread) == Ordinary && Set(CallingThread, Batch, priority: 0) == 0);

    public void Dispose()
    {
        if (_isTaken)
            _ = Set(CallingThread, Ordinary, priority: 0);
    }

    [LibraryImport("libc", EntryPoint = "sched_getscheduler")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Get(int thread);

    [LibraryImport("libc", EntryPoint = "sched_setscheduler")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Set(int thread, int policy, in int priority);
}
