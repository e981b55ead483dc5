using System.Runtime.InteropServices;

namespace AdvoCache.Log;

/// <summary>
/// Sends a little to each of many sockets in one system call, io_submit(2), which is through with them when it returns (docs/adr/0061). It only ever tries: what it has not sent,
/// for whatever reason, the caller writes to the stream, which waits for room and tells of failures. So it is on all systems but Linux on x86-64, and where the call is refused.
/// </summary>
public static unsafe partial class GroupSend
{
    /// <summary>How many sends a group has at most.</summary>
    public const int MaxSends = 64;

    /// <summary>A longer one is left to the caller, because they are copied.</summary>
    public const int MaxBytesEach = 1024;

    private const long SetupCall = 206;
    private const long GetEventsCall = 208;
    private const long SubmitCall = 209;
    private const short WriteCommand = 1;
    private const int Interrupted = 4;

    private static readonly Lock Gate = new();
    private static readonly byte* Copies = (byte*)NativeMemory.Alloc(MaxSends * MaxBytesEach);

    /// <summary>One for as long as the process lives, since to give one back takes tens of milliseconds; 0 where there is none.</summary>
    private static readonly long Context = OperatingSystem.IsLinux() && RuntimeInformation.ProcessArchitecture == Architecture.X64 ? Setup() : 0;

    /// <summary>Sends what the sockets take at once, and notes that in each. No write may be under way on any of the streams.</summary>
    /// <exception cref="ArgumentOutOfRangeException">They are more than <see cref="MaxSends"/>.</exception>
    /// <exception cref="IOException">The system does not tell what it has sent.</exception>
    public static void Try(Span<Send> sends)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(sends.Length, MaxSends);
        if (Context == 0)
            return;
        var requests = stackalloc Request[sends.Length];
        var count = 0;
        lock (Gate)
        {
            for (var number = 0; number < sends.Length; number++)
            {
                var (bytes, copy) = (sends[number].Bytes, (long)(Copies + (number * MaxBytesEach)));
                if (sends[number].Stream is LoopStream stream && bytes.Span.TryCopyTo(new((byte*)copy, MaxBytesEach)) && stream.TryKeepOpen(out var descriptor))
                    requests[count++] = new() { Number = number, Command = WriteCommand, Descriptor = descriptor, Bytes = copy, Length = bytes.Length };
            }
            try
            {
                Gather(Submit(requests, count), sends);
            }
            finally
            {
                for (var i = 0; i < count; i++)
                    ((LoopStream)sends[requests[i].Number].Stream).LetClose();
            }
        }
    }

    /// <summary>All three calls are tried: a filter may let one through and not the others.</summary>
    private static long Setup()
    {
        var context = 0L;
        return Call(SetupCall, MaxSends, (long)&context) == 0 && Call(SubmitCall, context, 0) == 0 && Call(GetEventsCall, context, 0) == 0 ? context : 0;
    }

    /// <summary>How many of them, from the first on, were taken on.</summary>
    private static long Submit(Request* requests, int count)
    {
        var each = stackalloc Request*[count];
        for (var i = 0; i < count; i++)
            each[i] = requests + i;
        return count == 0 ? 0 : Math.Max(0, Call(SubmitCall, Context, count, (long)each));
    }

    private static void Gather(long submitted, Span<Send> sends)
    {
        var outcomes = stackalloc Outcome[(int)submitted];
        for (var left = submitted; left > 0;)
        {
            var got = Call(GetEventsCall, Context, left, left, (long)outcomes);
            if (got < 0 && Marshal.GetLastPInvokeError() != Interrupted)
                throw new IOException($"io_getevents: {Marshal.GetLastPInvokeErrorMessage()}");
            for (var i = 0; i < got; i++, left--)
                sends[outcomes[i].Number].Sent = (int)Math.Max(0, outcomes[i].Result);
        }
    }

    /// <summary>The C library has no functions for these.</summary>
    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial long Call(long call, long first, long second, long third = 0, long fourth = 0, long fifth = 0);

    /// <summary>The kernel's <c>struct iocb</c>; the rest of it is zero.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 64)]
    private struct Request
    {
        [FieldOffset(0)] internal int Number;
        [FieldOffset(16)] internal short Command;
        [FieldOffset(20)] internal int Descriptor;
        [FieldOffset(24)] internal long Bytes;
        [FieldOffset(32)] internal long Length;
    }

    /// <summary>The kernel's <c>struct io_event</c>: the request's number, and how many bytes were taken or an error below zero.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 32)]
    private struct Outcome
    {
        [FieldOffset(0)] internal int Number;
        [FieldOffset(16)] internal long Result;
    }
}

/// <summary>Bytes for a stream of <see cref="EventLoops.StreamOf"/>; nothing is sent to any other.</summary>
public record struct Send(Stream Stream, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>How many of the bytes are sent.</summary>
    public int Sent { get; internal set; }
}
