using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace AdvoCache.Log;

/// <summary>
/// A TCP connection that an <see cref="EventLoop"/> watches: who had to wait for a read or a write goes on on the loop's thread. One read and one write at a time.
/// </summary>
internal sealed class LoopStream : Stream, IWatcher
{
    /// <summary>Who always has more to read would keep the loop for ever, and goes on in the pool after so many.</summary>
    internal const int MaxReadsAtOnce = 32;

    private readonly Socket _socket;
    private readonly SafeSocketHandle _handle;
    private readonly EventLoop _loop;
    private readonly Reads _reads;
    private readonly Writes _writes;
    private readonly int _descriptor;
    private int _readsAtOnce;

    internal LoopStream(Socket socket, EventLoop loop)
    {
        (_socket, _handle, _loop) = (socket, socket.SafeHandle, loop);
        (_reads, _writes) = (new(_handle), new(_handle));
        // A group send has no flag that keeps it from waiting.
        socket.Blocking = false;
        _descriptor = loop.Watch(socket, Readiness.Readable | Readiness.Urgent | Readiness.Writable | Readiness.Ended | Readiness.EdgeTriggered, this);
    }

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        => ++_readsAtOnce > MaxReadsAtOnce && EventLoop.IsCurrent ? ReadElsewhereAsync(buffer, cancellationToken) : new(_reads, _reads.Begin(buffer, cancellationToken));

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        => new(_writes, _writes.Begin(MemoryMarshal.AsMemory(buffer), cancellationToken));

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken)
        => ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken)
        => WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <summary>For the last bytes of a pipe that is completed. It does not wait: this may be the thread that would tell of room.</summary>
    public override void Write(byte[] buffer, int offset, int count)
    {
        if (SocketCalls.Send(_handle, buffer.AsSpan(offset, count)) < count)
            throw new IOException("The other end does not read.");
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    /// <summary>Keeps the socket's descriptor from becoming another's until <see cref="LetClose"/>. False: it is closed.</summary>
    internal bool TryKeepOpen(out int descriptor)
    {
        var isKept = false;
        descriptor = _descriptor;
        try
        {
            _handle.DangerousAddRef(ref isKept);
        }
        catch (ObjectDisposedException)
        {
            // The next write tells.
        }
        return isKept;
    }

    internal void LetClose() => _handle.DangerousRelease();

    /// <summary>For a <see cref="GroupReceive"/>: the read that waits does nothing, cancelled or not, until <see cref="GiveBackRead"/>. False: none waits.</summary>
    internal bool TryBorrowRead(out int room) => _reads.TryBorrow(out room);

    /// <summary>What was received for it, if anything, is its result when it goes on.</summary>
    internal void GiveBackRead(ReadOnlySpan<byte> received) => _reads.GiveBack(received);

    /// <summary>See <see cref="EventLoops.Prefer"/>.</summary>
    internal void Prefer() => _loop.Prefer(_descriptor, this);

    void IWatcher.Ready(Readiness readiness)
    {
        _readsAtOnce = 0;
        if ((readiness & (Readiness.Ended | Readiness.Urgent)) != 0)
            _reads.MayStopShort = true;
        if ((readiness & (Readiness.Ended | Readiness.Writable)) != 0)
            _writes.Signal();
        if (readiness != Readiness.Writable)
            _reads.Signal();
    }

    protected override void Dispose(bool disposing)
    {
        // A read that was filled meanwhile may use up the signal.
        _reads.MayStopShort = true;
        _loop.Forget(_descriptor, this);
        _socket.Dispose();
        _reads.SignalElsewhere();
        _writes.SignalElsewhere();
        base.Dispose(disposing);
    }

    private async ValueTask<int> ReadElsewhereAsync(Memory<byte> buffer, CancellationToken token)
    {
        await Task.Yield();
        return await ReadAsync(buffer, token);
    }

    /// <summary>A read that leaves room has taken all there was, so the next one waits without asking the system.</summary>
    private sealed class Reads(SafeSocketHandle socket) : SocketDirection
    {
        /// <summary>But for the end of the connection or an urgent byte: they are told once, and a read stops before them.</summary>
        internal volatile bool MayStopShort;

        /// <summary>While it was borrowed.</summary>
        private int _received;

        internal bool TryBorrow(out int room)
        {
            var waits = TryBorrow();
            room = waits ? Bytes.Length : 0;
            return waits;
        }

        internal void GiveBack(ReadOnlySpan<byte> received)
        {
            received.CopyTo(Bytes.Span);
            _received = received.Length;
            GiveBack(mayBeCancelled: received.IsEmpty);
        }

        protected override bool TryFinish(out int result, out bool isExhausted)
        {
            // The loop goes on in the round that received them; another thread may come behind the signal for later bytes.
            var isRecent = _received == 0 || EventLoop.IsCurrent;
            result = _received > 0 ? _received : SocketCalls.Receive(socket, Bytes.Span);
            _received = 0;
            isExhausted = result > 0 && result < Bytes.Length && isRecent && !MayStopShort;
            return result != SocketCalls.NotReady;
        }
    }

    private sealed class Writes(SafeSocketHandle socket) : SocketDirection
    {
        protected override bool TryFinish(out int result, out bool isExhausted)
        {
            (result, isExhausted) = (0, false);
            while (!Bytes.IsEmpty && SocketCalls.Send(socket, Bytes.Span) is not SocketCalls.NotReady and var sent)
                Bytes = Bytes[sent..];
            return Bytes.IsEmpty;
        }
    }
}
