using AdvoCache.Host.Frames;

namespace AdvoCache.Host.Connections;

/// <summary>
/// Gives out the messages of one connection. While a request waits for long, what comes behind it can be read ahead and put aside; it is
/// given out afterwards, in its order.
/// </summary>
internal sealed class MessageReader(FrameReader frames)
{
    private const int MaxMessagesAside = 1024;
    private const long MaxBytesAside = 4 * 1024 * 1024;

    /// <summary>About a dozen small requests.</summary>
    private const int LittleElseBytes = 2 * 1024;

    private readonly Queue<byte[]> _aside = new();
    private byte[]? _current;
    private long _bytesAside;
    private Task<Received>? _ahead;

    /// <summary>The message; valid until the next is asked for, or read ahead.</summary>
    internal ReadOnlyMemory<byte> Message => _current ?? frames.Message;

    /// <summary>See <see cref="FrameReader.Arrivals"/>.</summary>
    internal long Arrivals => frames.Arrivals;

    /// <summary>Whether the message arrived with little else, unlike those of a bulk load.</summary>
    internal bool CameWithLittle => frames.ArrivedBytes - Message.Length <= LittleElseBytes;

    /// <summary>The close code for a client that broke the protocol.</summary>
    internal ushort? Breach => frames.Breach;

    /// <summary>The code of the client's close frame.</summary>
    internal ushort GoodbyeCode => frames.GoodbyeCode;

    /// <summary>Whether one more message may be read ahead.</summary>
    internal bool HasRoomAside => _aside.Count < MaxMessagesAside && _bytesAside < MaxBytesAside;

    internal ValueTask<Received> ReceiveAsync()
    {
        if (_aside.TryDequeue(out _current))
        {
            _bytesAside -= _current.Length;
            return new(Received.Message);
        }
        if (_ahead is not { } ahead)
            return frames.ReceiveAsync();
        _ahead = null;
        return new(ahead);
    }

    /// <summary>Gives up the memory of the present message, which is not valid any more.</summary>
    internal void Forget()
    {
        _current = null;
        // What was read ahead is still to be given out.
        if (_ahead is null)
            frames.Forget();
    }

    /// <summary>
    /// Receives what comes behind the present message, which is not valid any more. Called again, it gives the same task until a
    /// message is put aside; what is not put aside is the next that <see cref="ReceiveAsync"/> gives.
    /// </summary>
    internal Task<Received> ReceiveAheadAsync() => _ahead ??= frames.ReceiveAsync().AsTask();

    /// <summary>Puts the message that was read ahead at the end of those that wait.</summary>
    internal void PutAside()
    {
        _aside.Enqueue(frames.Message.ToArray());
        _bytesAside += frames.Message.Length;
        _ahead = null;
    }

    /// <summary>Forgets what was put aside.</summary>
    internal void DropAside()
    {
        _aside.Clear();
        _bytesAside = 0;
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
}
