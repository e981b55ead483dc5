using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Text.Unicode;
using System.Threading.RateLimiting;
using AdvoCache.Host.Connections;

namespace AdvoCache.Host.Frames;

/// <summary>How reading the next message ended.</summary>
internal enum Received
{
    Message,

    /// <summary>A close frame came: the client says goodbye.</summary>
    Goodbye,

    /// <summary>The connection broke, or the client broke the protocol: then there is a <see cref="FrameReader.Breach"/>.</summary>
    Gone,
    TooLarge,

    /// <summary>The clients of this node send so much at once that there is no room for this message.</summary>
    NoRoom,
}

/// <summary>
/// Reads a client's messages (RFC 6455, section 5). One read takes all that is at hand, and a message that lies in it whole is given out where
/// it lies; others are put together aside. Pings are answered on the way.
/// </summary>
internal sealed class FrameReader : IDisposable
{
    /// <summary>Most requests are shorter. A client that sends many at once soon has a larger block.</summary>
    private const int FirstBlockBytes = 1024;
    private const int LargestBlockBytes = 16 * 1024;
    private const int BlockGrowth = 4;
    private const int DirectReadBytes = 64 * 1024;

    /// <summary>A larger buffer goes to the node's when its message is done with. Buffers double, so a message of more than half of this takes one from there.</summary>
    private const int OwnPartsBytes = 16 * 1024;

    /// <summary>Reads for one message before somebody else has a turn on the thread.</summary>
    private const int MaxReadsAtOnce = 16;

    private readonly Stream _stream;
    private readonly Outbox _outbox;
    private readonly KeepAlive _keepAlive;
    private readonly int _maxMessageBytes;
    private readonly MessageLimit _limit;
    private readonly PartBuffers _buffers;
    private ArrayBufferWriter<byte> _parts = new();
    private byte[] _block;
    private int _start;
    private int _end;
    private ClientFrame _frame;
    private Mask _mask;
    private long _left;
    private State _state;
    private bool _isText;
    private bool _isDropped;

    /// <summary>The room of the present message, if it is large.</summary>
    private RateLimitLease? _room;
    private volatile bool _isDisposed;

    /// <param name="stream">The connection.</param>
    /// <param name="ahead">What was read of it already.</param>
    /// <param name="maxMessageBytes">Longer messages are not kept.</param>
    /// <param name="limit">For the large messages of all clients.</param>
    /// <param name="buffers">In which all clients' longer messages are put together.</param>
    /// <param name="outbox">Where pongs go.</param>
    /// <param name="keepAlive">Is told of every sign of life.</param>
    internal FrameReader(Stream stream, ReadOnlySpan<byte> ahead, int maxMessageBytes, MessageLimit limit, PartBuffers buffers, Outbox outbox, KeepAlive keepAlive)
    {
        (_stream, _outbox, _keepAlive, _maxMessageBytes, _limit, _buffers) = (stream, outbox, keepAlive, maxMessageBytes, limit, buffers);
        _block = new byte[Math.Max(FirstBlockBytes, ahead.Length)];
        ahead.CopyTo(_block);
        _end = ahead.Length;
    }

    private enum State
    {
        BetweenMessages,
        BetweenFrames,
        InFrame,
        Over,
    }

    /// <summary>The message; valid until the next is asked for.</summary>
    internal ReadOnlyMemory<byte> Message { get; private set; }

    /// <summary>How often something has arrived. A message that is given out without another arrival was here before what was done since the last one.</summary>
    internal long Arrivals { get; private set; }

    /// <summary>How much arrived the last time.</summary>
    internal int ArrivedBytes { get; private set; }

    /// <summary>What the client's close frame says; normal when it says nothing.</summary>
    internal ushort GoodbyeCode { get; private set; } = CloseCodes.Normal;

    /// <summary>The close code for a client that broke the protocol.</summary>
    internal ushort? Breach { get; private set; }

    /// <summary>Whether what is being read becomes a large message.</summary>
    private bool IsLarge => _state is State.InFrame or State.BetweenFrames && !_isDropped && _parts.WrittenCount + _left > MessageLimit.LittleBytes;

    /// <summary>Completes at once when a message is at hand.</summary>
    internal ValueTask<Received> ReceiveAsync()
    {
        if (Advance() is not { } received)
            return ReadOnAsync();
        NoteSignOfLife();
        return new(received);
    }

    /// <summary>For each request that is given out, however long ago it came: a pong would wait behind it.</summary>
    internal void NoteSignOfLife() => _keepAlive.Heard();

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))] // once for each message of a client that waits for the answer
    private async ValueTask<Received> ReadOnAsync()
    {
        try
        {
            for (var reads = 1; ; reads++)
            {
                // A client that sends pings and reads nothing is not read from either.
                await _outbox.HasRoomAsync();
                if (reads % MaxReadsAtOnce == 0)
                    await Task.Yield();
                if (_room is null && IsLarge && !await TryTakeRoomAsync())
                {
                    Drop();
                    return Received.NoRoom;
                }
                var isLargePart = _state == State.InFrame && !_isDropped && _left >= _block.Length;
                var read = await _stream.ReadAsync(isLargePart ? RoomForPart() : RoomInBlock());
                if (read == 0)
                    return Received.Gone;
                _keepAlive.Heard();
                Arrivals++;
                ArrivedBytes = read;
                if (isLargePart)
                    TookPart(read);
                else
                    _end += read;
                if (Advance() is { } received)
                    return received;
            }
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException or ObjectDisposedException or InvalidOperationException)
        {
            return Received.Gone;
        }
    }

    /// <summary>Reads to the end of the connection; for after a breach, behind which there are no frames.</summary>
    internal async Task SkipRestAsync()
    {
        try
        {
            while (await _stream.ReadAsync(_block) > 0)
                await Task.Yield(); // who floods holds up no socket's thread
        }
        catch (Exception gone) when (gone is IOException or ObjectDisposedException or InvalidOperationException)
        {
            // It is at its end.
        }
    }

    /// <summary>Gives the room of a large message back. Nothing is received after this.</summary>
    public void Dispose()
    {
        _isDisposed = true;
        LeaveRoom();
    }

    /// <summary>Takes room for the whole message, however long it becomes if that is not known yet: who has some already never waits for more.</summary>
    private async ValueTask<bool> TryTakeRoomAsync()
    {
        Interlocked.Exchange(ref _room, await _limit.TakeAsync(_state == State.InFrame && _frame.IsLast ? _parts.WrittenCount + _left : _maxMessageBytes));
        if (_isDisposed)
            LeaveRoom();
        return _room is not null;
    }

    private void LeaveRoom() => Interlocked.Exchange(ref _room, null)?.Dispose();

    /// <summary>Goes on as far as what is at hand reaches; nothing: more must be read.</summary>
    private Received? Advance()
    {
        if (_state == State.BetweenMessages && _parts.WrittenCount > 0)
            ForgetParts();
        while (true)
        {
            switch (_state)
            {
                case State.Over:
                    return Received.Gone;
                case State.InFrame when !TryTakePayload():
                    return null;
                case State.InFrame when !_frame.IsLast:
                    _state = State.BetweenFrames;
                    break;
                case State.InFrame:
                    _state = State.BetweenMessages;
                    if (!_isDropped)
                        return Deliver(_parts.WrittenMemory);
                    _isDropped = false;
                    break;
                default:
                    if (!TryBeginFrame(out var received))
                        return null;
                    if (received is not null)
                        return received;
                    break;
            }
        }
    }

    /// <summary>Takes a header, and with it a control frame or a message that is at hand whole. False: more must be read.</summary>
    private bool TryBeginFrame(out Received? received)
    {
        received = null;
        var atHand = _block.AsSpan(_start, _end - _start);
        var header = ClientFrame.Read(atHand, out _frame);
        if (header == ClientFrame.Missing)
            return false;
        if (header == ClientFrame.Broken || (!_frame.IsControl && _frame.Opcode == Opcode.Continuation != (_state == State.BetweenFrames)))
        {
            received = Break(CloseCodes.ProtocolError);
            return true;
        }
        var isWhole = _frame.Length <= atHand.Length - header;
        if (_frame.IsControl)
        {
            if (isWhole)
                received = TakeControl(TakeWhole(header).Span);
            return isWhole;
        }
        if (_state == State.BetweenMessages)
            _isText = _frame.Opcode == Opcode.Text;
        // This way round, since a client may announce any length.
        if (!_isDropped && _frame.Length > _maxMessageBytes - _parts.WrittenCount)
        {
            Drop();
            received = Received.TooLarge;
        }
        else if (isWhole && _frame.IsLast && _state == State.BetweenMessages)
        {
            received = Deliver(TakeWhole(header));
            return true;
        }
        else if (_state == State.BetweenMessages && _frame.Length > OwnPartsBytes / 2)
        {
            _parts = _buffers.Get();
        }
        _start += header;
        (_state, _left, _mask) = (State.InFrame, _frame.Length, _frame.Mask);
        return true;
    }

    /// <summary>The payload behind a header, where it lies.</summary>
    private ReadOnlyMemory<byte> TakeWhole(int header)
    {
        var payload = _block.AsMemory(_start + header, (int)_frame.Length);
        _frame.Mask.Remove(payload.Span);
        _start += header + payload.Length;
        return payload;
    }

    /// <summary>Takes what is at hand of a frame's payload; answers whether that was the last of it.</summary>
    private bool TryTakePayload()
    {
        var part = _block.AsSpan(_start, (int)Math.Min(_left, _end - _start));
        if (!_isDropped)
        {
            _mask = _mask.Remove(part);
            _parts.Write(part);
        }
        _start += part.Length;
        _left -= part.Length;
        return _left == 0;
    }

    private Received? TakeControl(ReadOnlySpan<byte> payload)
    {
        switch (_frame.Opcode)
        {
            case Opcode.Ping:
                _outbox.Control(Opcode.Pong, payload);
                return null;
            case Opcode.Close when payload.IsEmpty:
                break;
            case Opcode.Close:
                if (payload.Length < sizeof(ushort) || !CloseCodes.MayBeSent(BinaryPrimitives.ReadUInt16BigEndian(payload)) || !Utf8.IsValid(payload[sizeof(ushort)..]))
                    return Break(CloseCodes.ProtocolError);
                GoodbyeCode = BinaryPrimitives.ReadUInt16BigEndian(payload);
                break;
            default:
                return null;
        }
        _state = State.Over;
        return Received.Goodbye;
    }

    private Received Deliver(ReadOnlyMemory<byte> message)
    {
        Message = message;
        return _isText && !Utf8.IsValid(message.Span) ? Break(CloseCodes.InvalidPayload) : Received.Message;
    }

    private Received Break(ushort code)
    {
        Breach = code;
        _state = State.Over;
        return Received.Gone;
    }

    /// <summary>Room behind what is left of the last read: a part of a header or of a control frame.</summary>
    private Memory<byte> RoomInBlock()
    {
        var rest = _block.AsSpan(_start, _end - _start);
        // A client that fills a block sends many requests at once, and will again.
        if (_end == _block.Length && _block.Length < LargestBlockBytes)
            _block = new byte[_block.Length * BlockGrowth];
        rest.CopyTo(_block);
        (_start, _end) = (0, rest.Length);
        return _block.AsMemory(_end);
    }

    /// <summary>Room for more of a large payload, which needs no copy then. It grows with what comes, not with what was announced.</summary>
    private Memory<byte> RoomForPart()
    {
        var room = _parts.GetMemory((int)Math.Min(_left, DirectReadBytes));
        return room[..(int)Math.Min(_left, room.Length)];
    }

    private void TookPart(int bytes)
    {
        _mask = _mask.Remove(_parts.GetSpan(bytes)[..bytes]);
        _parts.Advance(bytes);
        _left -= bytes;
    }

    /// <summary>Gives up the memory of the last message, which was large, unless the next has begun.</summary>
    internal void Forget()
    {
        if (_state != State.BetweenMessages)
            return;
        Message = default;
        ForgetParts();
    }

    /// <summary>Of the present message nothing is kept, nor of what is still to come.</summary>
    private void Drop()
    {
        _isDropped = true;
        ForgetParts();
    }

    private void ForgetParts()
    {
        if (_parts.Capacity > OwnPartsBytes)
        {
            _buffers.Return(_parts);
            _parts = new();
        }
        else
        {
            _parts.ResetWrittenCount();
        }
        if (_room is not null)
            LeaveRoom();
    }
}
