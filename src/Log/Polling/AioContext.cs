using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace AdvoCache.Log;

/// <summary>
/// Reads a little from each of many sockets, or writes a little to each, in one system call: io_submit(2), which is through with sockets that do not block when it returns.
/// It only ever tries, and does not tell why nothing was transferred. For one thread at a time.
/// </summary>
internal sealed unsafe partial class AioContext : IDisposable
{
    internal const int MaxTransfers = 64;
    internal const int MaxBytesEach = 1024;

    private const long SetupCall = 206;
    private const long DestroyCall = 207;
    private const long GetEventsCall = 208;
    private const long SubmitCall = 209;
    private const short ReadCommand = 0;
    private const short WriteCommand = 1;

    private readonly byte[] _buffers = GC.AllocateArray<byte>(MaxTransfers * MaxBytesEach, pinned: true);
    private readonly long _id;

    private AioContext(long id) => _id = id;

    /// <summary>Null on all systems but Linux on x86-64, and where the calls are refused. All are tried: a filter may let one through and not the others.</summary>
    internal static AioContext? TryCreate()
    {
        var id = 0L;
        var isThere = OperatingSystem.IsLinux() && RuntimeInformation.ProcessArchitecture == Architecture.X64 && Call(SetupCall, MaxTransfers, (long)&id) == 0;
        return isThere && Call(SubmitCall, id, 0) == 0 && Call(GetEventsCall, id, 0) == 0 ? new(id) : null;
    }

    /// <summary>What the transfer with that number writes, or reads into.</summary>
    internal Span<byte> Buffer(int number) => _buffers.AsSpan(number * MaxBytesEach, MaxBytesEach);

    /// <exception cref="IOException">The system does not tell what it has read.</exception>
    internal void Read(Span<Transfer> transfers) => Run(ReadCommand, transfers);

    /// <exception cref="IOException">The system does not tell what it has written.</exception>
    internal void Write(Span<Transfer> transfers) => Run(WriteCommand, transfers);

    /// <summary>Takes tens of milliseconds.</summary>
    public void Dispose() => _ = Call(DestroyCall, _id, 0);

    private void Run(short command, Span<Transfer> transfers)
    {
        var requests = stackalloc Request[transfers.Length];
        var count = 0;
        for (var number = 0; number < transfers.Length; number++)
        {
            var transfer = transfers[number];
            var buffer = Marshal.UnsafeAddrOfPinnedArrayElement(_buffers, number * MaxBytesEach);
            if (transfer.IsEligible && transfer.Stream.TryKeepOpen(out var descriptor))
                requests[count++] = new() { Number = number, Command = command, Descriptor = descriptor, Buffer = buffer, Length = transfer.Length };
        }
        try
        {
            Gather(Submit(requests, count), transfers);
        }
        finally
        {
            for (var i = 0; i < count; i++)
                transfers[requests[i].Number].Stream!.LetClose();
        }
    }

    /// <summary>How many of them, from the first on, were taken on.</summary>
    private long Submit(Request* requests, int count)
    {
        var each = stackalloc Request*[count];
        for (var i = 0; i < count; i++)
            each[i] = requests + i;
        return count == 0 ? 0 : Math.Max(0, Call(SubmitCall, _id, count, (long)each));
    }

    private void Gather(long submitted, Span<Transfer> transfers)
    {
        var outcomes = stackalloc Outcome[(int)submitted];
        for (var left = submitted; left > 0;)
        {
            var got = Call(GetEventsCall, _id, left, left, (long)outcomes);
            if (got < 0 && Marshal.GetLastPInvokeError() != Errno.Interrupted)
                throw new IOException($"io_getevents: {Marshal.GetLastPInvokeErrorMessage()}");
            for (var i = 0; i < got; i++, left--)
                transfers[outcomes[i].Number].Done = (int)Math.Max(0, outcomes[i].Result);
        }
    }

    /// <summary>The C library has no functions for these.</summary>
    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial long Call(long call, long first, long second, long third = 0, long fourth = 0, long fifth = 0);

    /// <summary>One read or write of so many bytes at most.</summary>
    internal record struct Transfer(LoopStream? Stream, int Length)
    {
        /// <summary>Any other is left out.</summary>
        [MemberNotNullWhen(true, nameof(Stream))]
        internal readonly bool IsEligible => Stream is not null && Length is > 0 and <= MaxBytesEach;

        /// <summary>How many bytes were read or written.</summary>
        internal int Done { get; set; }
    }

    /// <summary>The kernel's <c>struct iocb</c>; the rest of it is zero.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 64)]
    private struct Request
    {
        [FieldOffset(0)] internal int Number;
        [FieldOffset(16)] internal short Command;
        [FieldOffset(20)] internal int Descriptor;
        [FieldOffset(24)] internal long Buffer;
        [FieldOffset(32)] internal long Length;
    }

    /// <summary>The kernel's <c>struct io_event</c>: the request's number, and how many bytes were transferred or an error below zero.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 32)]
    private struct Outcome
    {
        [FieldOffset(0)] internal int Number;
        [FieldOffset(16)] internal long Result;
    }
}
