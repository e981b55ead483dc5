using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace AdvoCache.Log;

/// <summary>recv(2) and send(2) of Linux that never wait, without the runtime's layers around them. A broken connection is an <see cref="IOException"/>.</summary>
internal static partial class SocketCalls
{
    internal const int NotReady = -1;

    private const int Peek = 0x2;
    private const int DontWait = 0x40;
    private const int NoSignal = 0x4000;
    private const int Sending = 1;

    /// <summary>How many bytes came, none at the end of the connection; or <see cref="NotReady"/>. Without room it tells just whether it is ready.</summary>
    internal static int Receive(SafeSocketHandle socket, Span<byte> room) => room.IsEmpty
        ? Math.Min(0, Checked(Receive(socket, [0], 1, DontWait | Peek)))
        : Checked(Receive(socket, room, room.Length, DontWait));

    /// <summary>How many bytes were taken, or <see cref="NotReady"/>. Behind a failure the other end reads the end of the connection; what it has sent can still be read.</summary>
    internal static int Send(SafeSocketHandle socket, ReadOnlySpan<byte> bytes)
    {
        try
        {
            return Checked(Send(socket, bytes, bytes.Length, DontWait | NoSignal));
        }
        catch (IOException)
        {
            // If the system only lacked memory, the connection is sound, and the other end would wait for ever.
            _ = ShutDown(socket, Sending);
            throw;
        }
    }

    private static int Checked(nint result)
        => result >= 0 || Marshal.GetLastPInvokeError() == Errno.TryAgain ? (int)result : throw new IOException(Marshal.GetLastPInvokeErrorMessage());

    [LibraryImport("libc", EntryPoint = "recv", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint Receive(SafeSocketHandle socket, Span<byte> room, nint length, int flags);

    [LibraryImport("libc", EntryPoint = "send", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial nint Send(SafeSocketHandle socket, ReadOnlySpan<byte> bytes, nint length, int flags);

    [LibraryImport("libc", EntryPoint = "shutdown")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int ShutDown(SafeSocketHandle socket, int direction);
}
