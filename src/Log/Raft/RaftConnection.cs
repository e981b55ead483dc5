using System.Buffers;
using System.Buffers.Binary;
using System.Net.Sockets;

namespace AdvoCache.Log;

/// <summary>
/// A TCP connection between two nodes that have proved themselves. It carries frames, a length of four bytes in front of each. One thread reads at a time, and sleeps in
/// the kernel meanwhile or is an event loop's: either wakes without the detour over the pool. Any thread writes, and none waits for that.
/// </summary>
internal sealed class RaftConnection : IDisposable
{
    internal const int LengthBytes = 4;

    private const int BufferBytes = 64 * 1024;

    /// <summary>A buffer that had to grow beyond this for one frame is given back.</summary>
    private const int KeptBytes = 1024 * 1024;

    private const int KeepAliveSeconds = 5;
    private const int KeepAliveRetries = 3;
    private const int LevelTcp = 6;

    /// <summary>TCP_THIN_LINEAR_TIMEOUTS of Linux's tcp.h.</summary>
    private const int ThinLinearTimeouts = 16;

    /// <summary>TCP_INFO of Linux's tcp.h, and where tcpi_min_rtt stands in what it gives.</summary>
    private const int TcpInfo = 11;
    private const int MinRoundTripAt = 148;

    /// <summary>From this round trip on another message costs less than to wait for the answer to the last. Within one machine it is a tenth of a millisecond at most.</summary>
    internal static readonly TimeSpan FarAway = TimeSpan.FromMicroseconds(300);

    /// <summary>The longest sleep.</summary>
    internal static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(1);

    private readonly Spinner _spinner;
    private readonly Socket _socket;
    private readonly CancellationTokenSource _closed = new();
    private readonly Lock _writing = new();
    private ArrayBufferWriter<byte> _unsent = new();
    private int _sent;
    private byte[] _buffer = new byte[BufferBytes];
    private int _start;
    private int _end;
    private int _isDisposed;

    /// <param name="socket">Belongs to the connection from now on.</param>
    /// <param name="spinner">Of the thread that reads; one by the system's clock otherwise.</param>
    internal RaftConnection(UnwatchedSocket socket, Spinner? spinner = null)
    {
        _spinner = spinner ?? new();
        _socket = socket.Socket;
        Prepare(_socket);
        Closed = _closed.Token;
    }

    /// <summary>To be watched, not used.</summary>
    internal Socket Socket => _socket;

    /// <summary>Cancelled when it has ended.</summary>
    internal CancellationToken Closed { get; }

    /// <summary>Whether the next frame is here already, as far as the thread that reads can tell without asking the system.</summary>
    internal bool HasNext
        => _end - _start >= LengthBytes && _end - _start - LengthBytes >= BinaryPrimitives.ReadInt32LittleEndian(_buffer.AsSpan(_start));

    /// <summary>The shortest of the last minutes, from kernel to kernel. Zero where the system does not tell.</summary>
    internal TimeSpan RoundTrip
    {
        get
        {
            Span<byte> info = stackalloc byte[MinRoundTripAt + sizeof(int)];
            try
            {
                return OperatingSystem.IsLinux() && _socket.GetRawSocketOption(LevelTcp, TcpInfo, info) == info.Length
                    ? TimeSpan.FromMicroseconds(BinaryPrimitives.ReadInt32LittleEndian(info[MinRoundTripAt..]))
                    : TimeSpan.Zero;
            }
            catch (Exception ended) when (ended is ObjectDisposedException or SocketException)
            {
                return TimeSpan.Zero;
            }
        }
    }

    /// <summary>
    /// Waits for the next frame, which is good until the next call. False: the connection has ended. For one thread.
    /// </summary>
    /// <param name="frame">Without its length.</param>
    /// <param name="arriving">Called again and again while a large frame comes in.</param>
    /// <param name="maySleep">Asked before the thread sleeps: how long it may at most. In whole milliseconds.</param>
    internal bool TryRead(out ReadOnlyMemory<byte> frame, Action? arriving = null, Func<TimeSpan>? maySleep = null)
    {
        while (true)
        {
            var have = _end - _start;
            var needed = LengthBytes;
            if (have >= LengthBytes)
            {
                var length = BinaryPrimitives.ReadInt32LittleEndian(_buffer.AsSpan(_start));
                if (length < 0 || length > Array.MaxLength - LengthBytes)
                    break;
                needed += length;
                if (have >= needed)
                {
                    frame = _buffer.AsMemory(_start + LengthBytes, length);
                    _start += needed;
                    return true;
                }
            }
            if (have > BufferBytes)
                arriving?.Invoke();
            MakeRoom(needed);
            if (!TryReceive(maySleep))
                break;
        }
        frame = default;
        return false;
    }

    /// <summary>Offers the processor to other threads once, unless that has cost much lately or it shares the processor. For the thread that reads.</summary>
    internal void GiveWay() => _spinner.GiveWay();

    /// <summary>Takes what has arrived of small frames without waiting; <see cref="HasNext"/> tells whether one is whole. False: the connection has ended. On Linux.</summary>
    internal bool TryReceiveAtHand()
    {
        MakeRoom(LengthBytes);
        try
        {
            var received = SocketCalls.Receive(_socket.SafeHandle, _buffer.AsSpan(_end));
            _end += Math.Max(0, received);
            return received != 0;
        }
        catch (Exception ended) when (ended is ObjectDisposedException or IOException)
        {
            return false;
        }
    }

    /// <summary>Sends whole frames. What the kernel does not take at once goes out later; if the connection ends before, it is lost.</summary>
    internal void Send(ReadOnlySpan<byte> frames)
    {
        lock (_writing)
        {
            if (_unsent.WrittenCount > 0)
            {
                _unsent.Write(frames);
                return;
            }
            var sent = SendSome(frames);
            if (sent == frames.Length)
                return;
            _unsent.Write(frames[sent..]);
        }
        ThreadPool.UnsafeQueueUserWorkItem(static connection => connection.SendRest(), this, preferLocal: false);
    }

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
            return;
        ShutDown();
        _socket.Dispose();
        _closed.Cancel();
        _closed.Dispose();
    }

    /// <summary>
    /// For messages that wait for their answers, within election timeouts. Such a connection never has enough under way for a loss
    /// to be noticed but by a timer, and TCP doubles that timer with each loss in a row; Linux can be asked not to.
    /// </summary>
    private static void Prepare(Socket socket)
    {
        socket.NoDelay = true;
        // A node whose machine is gone says nothing; without this its connection would stay for ever.
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, KeepAliveRetries);
        if (!OperatingSystem.IsLinux())
            return;
        try
        {
            socket.SetRawSocketOption(LevelTcp, ThinLinearTimeouts, [1, 0, 0, 0]);
        }
        catch (SocketException)
        {
            // A kernel that does not know it; losses in a row cost more then.
        }
    }

    private void MakeRoom(int needed)
    {
        if (_start == _end)
        {
            _start = _end = 0;
            if (_buffer.Length > KeptBytes && needed <= BufferBytes)
                _buffer = new byte[BufferBytes];
        }
        if (_buffer.Length - _start >= needed && _end < _buffer.Length)
            return;
        var into = _buffer.Length >= needed ? _buffer : new byte[Math.Max(needed, BufferBytes)];
        _buffer.AsSpan(_start, _end - _start).CopyTo(into);
        (_buffer, _start, _end) = (into, 0, _end - _start);
    }

    private bool TryReceive(Func<TimeSpan>? maySleep)
    {
        try
        {
            _spinner.Begin();
            while (true)
            {
                var received = _socket.Receive(_buffer.AsSpan(_end), SocketFlags.None, out var error);
                _end += received;
                if (error != SocketError.WouldBlock)
                    return received > 0;
                if (_spinner.Spins && !_spinner.SharesProcessor)
                    _spinner.Yield();
                else
                    Sleep(maySleep?.Invoke() ?? LookEvery);
            }
        }
        catch (Exception ended) when (ended is ObjectDisposedException or SocketException)
        {
            return false;
        }
    }

    /// <summary>On a shared processor it interrupts nobody when it wakes: that may be the leader's event loop, for which all clients wait (docs/adr/0125).</summary>
    private void Sleep(TimeSpan limit)
    {
        using var policy = _spinner.SharesProcessor ? BatchPolicy.Take() : default;
        _socket.Poll(limit, SelectMode.SelectRead);
    }

    private void ShutDown()
    {
        try
        {
            // Wakes whoever sleeps in the kernel for this socket.
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException)
        {
            // It has ended by itself.
        }
    }

    /// <summary>What the kernel takes at once.</summary>
    private int SendSome(ReadOnlySpan<byte> bytes)
    {
        var total = 0;
        while (total < bytes.Length)
        {
            try
            {
                var sent = _socket.Send(bytes[total..], SocketFlags.None, out var error);
                if (error == SocketError.WouldBlock)
                    return total;
                if (error != SocketError.Success)
                {
                    ShutDown(); // the next frame would be taken for the rest of this one
                    return bytes.Length;
                }
                total += sent;
            }
            catch (ObjectDisposedException)
            {
                return bytes.Length;
            }
        }
        return total;
    }

    /// <summary>There may be more to send for hours, and what was sent would stay with it.</summary>
    private void ForgetSent()
    {
        var rest = new ArrayBufferWriter<byte>(_unsent.WrittenCount - _sent);
        rest.Write(_unsent.WrittenSpan[_sent..]);
        (_unsent, _sent) = (rest, 0);
    }

    private void SendRest()
    {
        try
        {
            while (true)
            {
                lock (_writing)
                {
                    _sent += SendSome(_unsent.WrittenSpan[_sent..]);
                    if (_sent == _unsent.WrittenCount)
                    {
                        _unsent = new();
                        _sent = 0;
                        return;
                    }
                    if (_sent > _unsent.WrittenCount / 2)
                        ForgetSent();
                }
                _socket.Poll(LookEvery, SelectMode.SelectWrite);
            }
        }
        catch (Exception ended) when (ended is ObjectDisposedException or SocketException)
        {
            // Whoever waits for an answer is told by the reader.
        }
    }
}
