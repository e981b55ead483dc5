using System.Buffers;
using System.Runtime.CompilerServices;
using AdvoCache.Host.Connections;
using AdvoCache.Host.Frames;

namespace AdvoCache.Host.Fanout;

/// <summary>
/// The latest changes of one sheet, on their way to its clients on this node. Each is framed once; a client's outbox takes all that it has not got
/// at once, when the feed is delivered or before anything else is queued there. Invariant: every outbox gets every change but its own client's, in their order.
/// </summary>
internal sealed class SheetFeed
{
    /// <summary>So many clients or more refer to the feed's block instead of taking a copy each (docs/adr/0073, 0100).</summary>
    internal const int SharedAmong = 16;

    /// <summary>No more waits here: the outboxes take it first.</summary>
    private const int BlockBytes = 64 * 1024;
    private const int FirstBytes = 1024;

    private readonly Lock _gate = new();
    /// <summary>Changed under the store's gate as well, so that whoever holds that may read it.</summary>
    private readonly List<Outbox> _subscribers = [];

    /// <summary>A shared one is only appended to, and is garbage in the end. Any other is out of the pool while something waits: there may be many sheets.</summary>
    private byte[] _block = [];
    private bool _isShared;

    /// <summary>Where in the block the frames lie that wait, and how long they are.</summary>
    private int _start;
    private int _waiting;

    internal WriterPace Pace { get; } = new(TimeProvider.System);

    /// <summary>The note of <see cref="Backpressure"/>.</summary>
    internal int BytesSinceLook { get; set; }

    /// <summary>It waits to be delivered; the note of <see cref="DeliveryLane"/>.</summary>
    internal bool DeliveryIsDue { get; set; }

    /// <summary>When its clients were last told an index; the note of <see cref="IdleIndex"/>.</summary>
    internal long ToldIndexAt { get; set; }

    /// <summary>How many clients hear it.</summary>
    internal int Subscribers => _subscribers.Count;

    internal bool HasMany => _subscribers.Count >= SharedAmong;

    /// <summary>Whether a round of its clients takes so long that others are not to wait for it.</summary>
    internal bool IsCrowded => _subscribers.Count > DeliveryLane.MostHere;

    /// <summary>Whether anybody but this client would hear a change.</summary>
    internal bool IsHeardBeside(Outbox? sender) => _subscribers.Count > 1 || (_subscribers.Count == 1 && !ReferenceEquals(_subscribers[0], sender));

    /// <summary>How many clients are far behind, and the sum of their <see cref="Outbox.Pieces"/>.</summary>
    internal (int Clients, long Pieces) CountFarBehind()
    {
        var (clients, pieces) = (0, 0L);
        lock (_gate)
        {
            foreach (var subscriber in _subscribers)
            {
                if (subscriber.IsFarBehind)
                    (clients, pieces) = (clients + 1, pieces + subscriber.Pieces);
            }
        }
        return (clients, pieces);
    }

    /// <summary>The client hears what is told from now on.</summary>
    internal void Join(Outbox outbox)
    {
        lock (_gate)
        {
            (outbox.Feed, outbox.TakenOfFeed) = (this, _waiting);
            _subscribers.Add(outbox);
        }
    }

    internal void Leave(Outbox outbox)
    {
        lock (_gate)
        {
            Give(outbox);
            outbox.Feed = null;
            _subscribers.Remove(outbox);
            // The block goes: so few do not make up for it.
            if (_isShared && !HasMany)
                GiveAll();
        }
    }

    /// <summary>Tells a change to everybody but the client that made it, whose reply is queued already.</summary>
    internal void Tell(ReadOnlySpan<byte> message, Outbox? sender)
    {
        lock (_gate)
        {
            if (message.Length >= OutboxBatch.SharedFrom)
            {
                TellLarge(message, sender);
                return;
            }
            if (sender is not null)
                Give(sender);
            Write(message);
            if (sender is not null)
                sender.TakenOfFeed = _waiting;
        }
    }

    /// <summary>Queues what the outbox has not got yet.</summary>
    internal void GiveTo(Outbox outbox)
    {
        if (Volatile.Read(ref _waiting) == 0)
            return;
        lock (_gate)
        {
            // It may have left meanwhile.
            if (ReferenceEquals(outbox.Feed, this))
                Give(outbox);
        }
    }

    /// <summary>Sends everybody what waits.</summary>
    /// <param name="here">If given, it takes those for whom that is little, and the caller is to write them.</param>
    internal void Deliver(WriteGroup? here = null)
    {
        lock (_gate)
        {
            if (here is not null)
                ReadAhead();
            GiveAll();
            foreach (var subscriber in _subscribers)
            {
                if (here is null)
                    subscriber.Flush();
                else
                    here.Add(subscriber);
            }
        }
    }

    /// <summary>Large messages are kept by reference in each outbox, behind all that came before them.</summary>
    private void TellLarge(ReadOnlySpan<byte> message, Outbox? sender)
    {
        Span<byte> header = stackalloc byte[FrameHeader.MaxBytes];
        byte[] frame = [.. header[..FrameHeader.Format(header, Opcode.Text, message.Length)], .. message];
        GiveAll();
        foreach (var subscriber in _subscribers)
        {
            if (!ReferenceEquals(subscriber, sender))
                subscriber.ShareFrames(frame);
        }
    }

    /// <summary>After a pause no outbox is in the processor's cache (docs/adr/0062). Without the sum the compiler could leave the reads out.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private int ReadAhead()
    {
        var sum = 0;
        foreach (var subscriber in _subscribers)
            sum += subscriber.ReadAhead();
        return sum;
    }

    private void GiveAll()
    {
        foreach (var subscriber in _subscribers)
        {
            Give(subscriber);
            subscriber.TakenOfFeed = 0;
        }
        _start += _waiting;
        // Behind the last of them: who sees this takes no lock.
        Volatile.Write(ref _waiting, 0);
        if (!_isShared || !HasMany)
            MoveTo([], isShared: false);
    }

    private void Give(Outbox outbox)
    {
        if (outbox.TakenOfFeed == _waiting)
            return;
        var frames = new ArraySegment<byte>(_block, _start + outbox.TakenOfFeed, _waiting - outbox.TakenOfFeed);
        if (_isShared)
            outbox.ShareFrames(frames);
        else
            outbox.TakeFrames(frames);
        outbox.TakenOfFeed = _waiting;
    }

    private void Write(ReadOnlySpan<byte> message)
    {
        var bytes = FrameHeader.MaxBytes + message.Length;
        if (_start + _waiting + bytes > _block.Length)
        {
            // So at least about half of a block is used, and whoever is behind has long runs, which are not copied.
            if (_waiting > BlockBytes / 2)
                GiveAll();
            MoveTo(HasMany ? GC.AllocateUninitializedArray<byte>(BlockBytes) : ArrayPool<byte>.Shared.Rent(Math.Max(FirstBytes, _waiting + bytes)), isShared: HasMany);
        }
        _waiting += FrameHeader.Frame(_block.AsSpan(_start + _waiting), Opcode.Text, message);
    }

    /// <summary>What waits comes along, so that it is delivered in one piece.</summary>
    private void MoveTo(byte[] block, bool isShared)
    {
        _block.AsSpan(_start, _waiting).CopyTo(block);
        if (!_isShared && _block.Length > 0)
            ArrayPool<byte>.Shared.Return(_block);
        (_block, _start, _isShared) = (block, 0, isShared);
    }
}
