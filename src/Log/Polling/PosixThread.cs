using System.Runtime.InteropServices;

namespace AdvoCache.Log;

/// <summary>
/// A thread of this process on Linux, and which processors it may have: pthread_setaffinity_np(3). Good only until that thread ends.
/// Invariant: it is given no processor that the process, which is to say its first thread, may not have at that moment. What the system refuses is left undone.
/// </summary>
internal sealed partial class PosixThread
{
    private readonly nint _thread;
    private readonly int _clock;

    private PosixThread(nint thread)
    {
        _thread = thread;
        _ = ClockOf(thread, out _clock);
    }

    /// <summary>That the caller runs on. The runtime's answer may be an old one.</summary>
    internal static int CurrentProcessor => GetProcessor();

    /// <summary>Whether it has a processor just now: its processor time grows between two looks.</summary>
    internal bool IsRunning => ProcessorTime() != ProcessorTime();

    internal static PosixThread Current() => new(Self());

    /// <summary>Tries it out on the calling thread, which may have all processors of the process afterwards. A sandbox may refuse that, or have a coarse clock.</summary>
    internal static bool CanWatchAndMove()
    {
        try
        {
            var (thread, allowed) = (Current(), AllowedProcessors());
            // Asked twice, since time that a host has stolen may hide one step of the clock.
            return allowed.Count > 1 && (thread.IsRunning || thread.IsRunning) && thread.TryAllow(allowed);
        }
        catch (EntryPointNotFoundException)
        {
            // Before 2.34 glibc has them in another library.
            return false;
        }
    }

    /// <summary>It may have all processors of the process but this one.</summary>
    internal void KeepOff(int processor) => _ = TryAllow(AllowedProcessors().Without(processor));

    /// <summary>
    /// If it is at this processor, it goes to another. Afterwards it may have all of the process, whichever it had before. The kernel chooses where it goes, since a thread that it
    /// starts in between inherits what it may have: that loses one processor, not all but one.
    /// </summary>
    internal void MoveOff(int processor)
    {
        var allowed = AllowedProcessors();
        if (TryAllow(allowed.Without(processor)))
            _ = TryAllow(allowed);
    }

    private static ProcessorSet AllowedProcessors() => GetAffinity(Environment.ProcessId, ProcessorSet.Bytes, out var allowed) == 0 ? allowed : default;

    private bool TryAllow(in ProcessorSet processors) => SetAffinity(_thread, ProcessorSet.Bytes, processors) == 0;

    private (nint Seconds, nint Nanoseconds) ProcessorTime()
    {
        Span<nint> time = [0, 0];
        _ = ReadClock(_clock, time);
        return (time[0], time[1]);
    }

    [LibraryImport("libc", EntryPoint = "pthread_self")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint Self();

    [LibraryImport("libc", EntryPoint = "pthread_getcpuclockid")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int ClockOf(nint thread, out int clock);

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int ReadClock(int clock, Span<nint> time);

    [LibraryImport("libc", EntryPoint = "sched_getcpu")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int GetProcessor();

    [LibraryImport("libc", EntryPoint = "sched_getaffinity")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int GetAffinity(int process, nint bytes, out ProcessorSet processors);

    [LibraryImport("libc", EntryPoint = "pthread_setaffinity_np")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int SetAffinity(nint thread, nint bytes, in ProcessorSet processors);
}
