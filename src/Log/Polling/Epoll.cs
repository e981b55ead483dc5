using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace AdvoCache.Log;

/// <summary>Linux's way to wait for many sockets on one thread, epoll(7). A socket is named by its file descriptor, and watched until it is closed.</summary>
internal sealed partial class Epoll : IDisposable
{
    /// <summary>Of one wait; the other sockets are the first of the next.</summary>
    internal const int MaxEvents = 256;

    private const int Add = 1;

    /// <summary>EPOLL_CLOEXEC.</summary>
    private const int CloseOnExec = 0x80000;

    /// <summary>An event is one word of bits and two of data; on all processors but these an unused one lies between.</summary>
    private static readonly int DataAt = RuntimeInformation.ProcessArchitecture is Architecture.X64 or Architecture.X86 ? 1 : 2;
    private static readonly int EventWords = DataAt + 2;

    private readonly SafeFileHandle _handle = new(Checked(Create(CloseOnExec)), ownsHandle: true);
    private readonly int[] _events = new int[MaxEvents * EventWords];

    /// <summary>An event of the last wait.</summary>
    internal (int Descriptor, Readiness Readiness) this[int number] => (_events[(number * EventWords) + DataAt], (Readiness)_events[number * EventWords]);

    /// <exception cref="IOException">The system watches no more.</exception>
    internal void Watch(SafeHandle socket, Readiness interest)
    {
        Span<int> wanted = [(int)interest, 0, 0, 0];
        wanted[DataAt] = (int)socket.DangerousGetHandle();
        Checked(Control(_handle, Add, socket, wanted));
    }

    /// <summary>Waits for events, whole milliseconds at most, and tells how many there are. For one thread.</summary>
    internal int Wait(TimeSpan limit)
    {
        var count = Wait(_handle, _events, MaxEvents, (int)limit.TotalMilliseconds);
        return count < 0 && Marshal.GetLastPInvokeError() == Errno.Interrupted ? 0 : Checked(count);
    }

    public void Dispose() => _handle.Dispose();

    private static int Checked(int result) => result >= 0 ? result : throw new IOException($"epoll: {Marshal.GetLastPInvokeErrorMessage()}");

    [LibraryImport("libc", EntryPoint = "epoll_create1", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Create(int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Control(SafeHandle epoll, int what, SafeHandle socket, ReadOnlySpan<int> wanted);

    [LibraryImport("libc", EntryPoint = "epoll_wait", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Wait(SafeHandle epoll, Span<int> events, int maxEvents, int limitMs);
}
