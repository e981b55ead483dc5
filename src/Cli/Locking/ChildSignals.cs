using System.Diagnostics;
using System.Runtime.InteropServices;

namespace AdvoCache.Cli.Locking;

/// <summary>Signals to a child process, which .NET's Process can only kill.</summary>
internal static class ChildSignals
{
    // These have the same numbers on every Unix.
    private const int Hangup = 1;
    private const int Interrupt = 2;
    private const int Quit = 3;
    private const int BrokenPipe = 13;
    private const int Terminate = 15;

    public static void Send(Process child, PosixSignal signal)
    {
        if (child.HasExited)
            return;
        if (OperatingSystem.IsWindows())
            child.Kill();
        else
            _ = Kill(child.Id, NumberOf(signal)); // It may have ended by now; then there is nobody left to tell.
    }

    /// <summary>
    /// .NET ignores SIGPIPE, and a child inherits what is ignored: it would write on when nobody reads. A signal that is handled it gets as it usually is; here by a function of the C
    /// library that does nothing, so that this process still hears of a broken pipe from its writes.
    /// </summary>
    public static void StopIgnoringBrokenPipes()
    {
        if (!OperatingSystem.IsWindows())
            _ = Handle(BrokenPipe, NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "abs"));
    }

    private static int NumberOf(PosixSignal signal) => signal switch
    {
        PosixSignal.SIGHUP => Hangup,
        PosixSignal.SIGINT => Interrupt,
        PosixSignal.SIGQUIT => Quit,
        _ => Terminate,
    };

    [DllImport("libc", EntryPoint = "signal")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint Handle(int signal, nint handler);

    [DllImport("libc", EntryPoint = "kill")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Kill(int processId, int signal);
}
