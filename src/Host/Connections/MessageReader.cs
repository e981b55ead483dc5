using System.Threading.RateLimiting;
using AdvoCache.Host.Frames;

namespace AdvoCache.Host.Connections;

/// <summary>
/// Gives out the messages of one connection. While a request waits for long, what comes behind it can be read ahead and put aside; it is
/// given out afterwards, in its order. The requests of a batch are given out one by one, as if each were a message (docs/adr/0116).
/// </summary>
/// <param name="frames">Of the connection.</param>
/// <param name="asideLimit">For what all connections of the node put aside (docs/adr/0111).</param>
/// <param name="time">For the wait for room in that.</param>
internal sealed class MessageReader(FrameReader frames, MessageLimit asideLimit, TimeProvider time)
{
    /// <summary>So much is put aside whatever the others have.</summary>
    internal const int AssuredBytesAside = 16 * 1024;

    /// <summary>Small, since the rest of a batch stays in memory while a lock waits, and no limit counts that.</summary>
    internal const int MaxBatchBytes = 16 * 1024;

    /// <summary>Stands before each request of a batch, as in RFC 7464. No JSON text has it.</summary>
    private const byte RecordSeparator = 0x1E;

    private const int MaxMessagesAside = 1024;
    private const long MaxBytesAside = 4 * 1024 * 1024;

    /// <summary>About a dozen small requests.</summary>
    private const int LittleElseBytes = 2 * 1024;

    /// <summary>A large message has room meanwhile that other clients need for theirs. It is enough for a lock that is free.</summary>
    private static readonly TimeSpan PatienceOfLarge = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan OfferAgainAfter = TimeSpan.FromMilliseconds(250);

    private readonly Queue<(byte[] Message, RateLimitLease? Room)> _aside = new();

    /// <summary>The message, if it is not that of the frames.</summary>
    private ReadOnlyMemory<byte>? _current;
    private ReadOnlyMemory<byte> _restOfBatch;

    /// <summary>Of the whole batch that the message is of, or zero.</summary>
    private int _lengthOfBatch;
    private long _bytesAside;
    private Task<Received>? _ahead;

    /// <summary>When the message that was read ahead first found no room.</summary>
    private long? _waitsSince;

    /// <summary>The message; valid until the next is asked for, or read ahead.</summary>
    internal ReadOnlyMemory<byte> Message => _current ?? frames.Message;

    internal bool IsBatch => Message.Span is [RecordSeparator, ..];

    /// <summary>See <see cref="FrameReader.Arrivals"/>.</summary>
    internal long Arrivals => frames.Arrivals;

    /// <summary>Whether the message arrived with little else, unlike those of a bulk load.</summary>
    internal bool CameWithLittle => Math.Max(frames.ArrivedBytes, _lengthOfBatch) - Message.Length <= LittleElseBytes;

    /// <summary>The close code for a client that broke the protocol.</summary>
    internal ushort? Breach => frames.Breach;

    /// <summary>The code of the client's close frame.</summary>
    internal ushort GoodbyeCode => frames.GoodbyeCode;

    internal bool HasAside => _aside.Count > 0;

    /// <summary>Whether one more message may be read ahead.</summary>
    internal bool HasRoomAside => _aside.Count < MaxMessagesAside && _bytesAside < MaxBytesAside;

    internal ValueTask<Received> ReceiveAsync()
    {
        if (_restOfBatch.IsEmpty)
            _lengthOfBatch = 0;
        if (!_restOfBatch.IsEmpty || _aside.Count > 0)
        {
            _current = _restOfBatch.IsEmpty ? TakeAside() : TakeFromBatch();
            return new(Received.Message);
        }
        _current = null;
        if (_ahead is not { } ahead)
            return frames.ReceiveAsync();
        _ahead = null;
        return new(ahead);
    }

    /// <summary>The first request of a message that <see cref="IsBatch"/> takes its place, and the others are received next.</summary>
    internal Received Unpack(int maxBatchBytes)
    {
        var message = Message;
        if (message.Length > maxBatchBytes)
            return Received.TooLarge;
        (_restOfBatch, _lengthOfBatch) = (message, message.Length);
        _current = TakeFromBatch();
        return Received.Message;
    }

    /// <summary>Gives up the memory of the present message, which is not valid any more.</summary>
    internal void Forget()
    {
        _current = null;
        // It may lie in the buffers of the frames.
        _restOfBatch = _restOfBatch.ToArray();
        // What was read ahead is still to be given out.
        if (_ahead is null)
            frames.Forget();
    }

    /// <summary>
    /// Receives what comes behind the present message, after <see cref="Forget"/>. Called again, it gives the same task until a
    /// message is put aside; what is not put aside is the next that <see cref="ReceiveAsync"/> gives.
    /// </summary>
    internal Task<Received> ReceiveAheadAsync()
    {
        if (_ahead is null)
            (_ahead, _waitsSince) = (frames.ReceiveAsync().AsTask(), null);
        return _ahead;
    }

    /// <summary>
    /// Puts the message that was read ahead at the end of those that wait. While the node has no room it stays, to be offered again when the task completes;
    /// in the end <see cref="Received.NoRoom"/> takes its place.
    /// </summary>
    internal Task OfferAsideAsync()
    {
        if (TryPutAside(frames.Message.Span))
            _ahead = null;
        else if (IsOutOfPatience())
            _ahead = Task.FromResult(Received.NoRoom);
        else
            return Task.Delay(OfferAgainAfter, time);
        frames.Forget();
        return Task.CompletedTask;
    }

    /// <summary>Forgets the rest of a batch and what was put aside, and gives its room back.</summary>
    internal void DropAside()
    {
        _restOfBatch = default;
        while (_aside.Count > 0)
            TakeAside();
    }

    /// <summary>Reads on until the other end has closed, so that what was sent to it is not lost in a reset.</summary>
    internal async Task DrainAsync()
    {
        Received received;
        do
        {
            await Task.Yield(); // who floods holds up no socket's thread
            received = await ReceiveAsync();
        }
        while (received is not (Received.Goodbye or Received.Gone));
        if (Breach is not null)
            await frames.SkipRestAsync();
    }

    private bool TryPutAside(ReadOnlySpan<byte> message)
    {
        var isAssured = _bytesAside + message.Length <= AssuredBytesAside;
        var room = isAssured ? null : asideLimit.TryTake(message.Length);
        if (!isAssured && room is null)
            return false;
        _aside.Enqueue((message.ToArray(), room));
        _bytesAside += message.Length;
        return true;
    }

    private bool IsOutOfPatience()
        => time.GetElapsedTime(_waitsSince ??= time.GetTimestamp()) >= (frames.Message.Length > MessageLimit.LittleBytes ? PatienceOfLarge : MessageLimit.Patience);

    private ReadOnlyMemory<byte> TakeFromBatch()
    {
        frames.NoteSignOfLife();
        var requests = _restOfBatch[1..];
        var length = requests.Span.IndexOf(RecordSeparator) is >= 0 and var next ? next : requests.Length;
        // Even an empty slice would keep the buffer alive.
        _restOfBatch = length < requests.Length ? requests[length..] : default;
        return requests[..length];
    }

    private byte[] TakeAside()
    {
        frames.NoteSignOfLife();
        var (message, room) = _aside.Dequeue();
        room?.Dispose();
        _bytesAside -= message.Length;
        return message;
    }
}
