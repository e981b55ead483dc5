using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace AdvoCache.Log;

/// <summary>A timer of Linux that one thread waits for while another puts it off, without waking the first: timerfd_create(2). The runtime's timers count whole milliseconds.</summary>
internal sealed partial class OneShotTimer : IDisposable
{
    private const int Monotonic = 1;

    /// <summary>TFD_CLOEXEC.</summary>
    private const int CloseOnExec = 0x80000;

    private readonly SafeFileHandle _handle;

    private OneShotTimer(int descriptor) => _handle = new(descriptor, ownsHandle: true);

    /// <summary>Null: the system refuses.</summary>
    internal static OneShotTimer? TryCreate()
    {
        if (Create(Monotonic, CloseOnExec) is not (>= 0 and var descriptor))
            return null;
        var timer = new OneShotTimer(descriptor);
        if (timer.TrySet(TimeSpan.Zero))
            return timer;
        timer.Dispose();
        return null;
    }

    /// <summary>It runs out after so long, more than nothing and less than a second, instead of when it would have. If it has run out unnoticed, that is forgotten.</summary>
    /// <exception cref="IOException">The system refuses.</exception>
    internal void Set(TimeSpan after)
    {
        if (!TrySet(after))
            throw Failure();
    }

    /// <summary>Until it has run out.</summary>
    /// <exception cref="IOException">The system refuses.</exception>
    internal void Wait()
    {
        while (Read(_handle, out _, sizeof(long)) < 0)
        {
            if (Marshal.GetLastPInvokeError() != Errno.Interrupted)
                throw Failure();
        }
    }

    public void Dispose() => _handle.Dispose();

    /// <summary>The times are seconds and nanoseconds of the period, and of the first expiration; zero is never.</summary>
    private bool TrySet(TimeSpan after) => Set(_handle, flags: 0, [0, 0, 0, (nint)(after.Ticks * TimeSpan.NanosecondsPerTick)], before: 0) == 0;

    private static IOException Failure() => new($"timerfd: {Marshal.GetLastPInvokeErrorMessage()}");

    [LibraryImport("libc", EntryPoint = "timerfd_create")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Create(int clock, int flags);

    [LibraryImport("libc", EntryPoint = "timerfd_settime", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Set(SafeHandle timer, int flags, ReadOnlySpan<nint> times, nint before);

    [LibraryImport("libc", EntryPoint = "read", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint Read(SafeHandle timer, out long expirations, nint bytes);
}
