using System.Buffers;
using System.Runtime.CompilerServices;
using AdvoCache.Host.Connections;
using AdvoCache.Host.Frames;

namespace AdvoCache.Host.Fanout;

/// <summary>
/// The latest changes of one sheet, on their way to its clients on this node. Each is framed once; a client's outbox takes all that it has not got
/// in one copy, when the feed is delivered or before anything else is queued there. Invariant: every outbox gets every change but its own client's, in their order.
/// </summary>
internal sealed class SheetFeed
{
    /// <summary>So many clients or more are sent one array, which is garbage afterwards, instead of a copy each (docs/adr/0073).</summary>
    internal const int SharedAmong = 16;

    /// <summary>With more than this the outboxes take their copies at once.</summary>
    private const int MaxWaitingBytes = 64 * 1024;
    private const int FirstBytes = 1024;

    private readonly Lock _gate = new();
    /// <summary>Changed under the store's gate as well, so that whoever holds that may read it.</summary>
    private readonly List<Outbox> _subscribers = [];
    /// <summary>Out of the pool while something waits: there may be many sheets.</summary>
    private byte[] _frames = [];
    private int _waiting;

    /// <summary>It waits to be delivered; the note of <see cref="Deliveries"/>.</summary>
    internal bool DeliveryIsDue { get; set; }

    /// <summary>When its clients were last told an index; the note of <see cref="IdleIndex"/>.</summary>
    internal long ToldIndexAt { get; set; }

    /// <summary>How many clients hear it.</summary>
    internal int Subscribers => _subscribers.Count;

    /// <summary>Whether anybody but this client would hear a change.</summary>
    internal bool IsHeardBeside(Outbox? sender) => _subscribers.Count > 1 || (_subscribers.Count == 1 && !ReferenceEquals(_subscribers[0], sender));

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
        }
    }

    /// <summary>Tells a change to everybody but the client that made it, whose reply is queued already.</summary>
    internal void Tell(ReadOnlySpan<byte> message, Outbox? sender)
    {
        lock (_gate)
        {
            if (message.Length >= Outbox.SharedFrom)
            {
                TellShared(message.ToArray(), sender);
                return;
            }
            if (sender is not null)
                Give(sender);
            Write(message);
            if (sender is not null)
                sender.TakenOfFeed = _waiting;
            if (_waiting > MaxWaitingBytes)
                GiveAll();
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
    private void TellShared(byte[] message, Outbox? sender)
    {
        GiveAll();
        foreach (var subscriber in _subscribers)
        {
            if (!ReferenceEquals(subscriber, sender))
                subscriber.Share(message);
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
        var shared = _subscribers.Count >= SharedAmong ? _frames.AsSpan(0, _waiting).ToArray() : [];
        foreach (var subscriber in _subscribers)
        {
            if (subscriber.TakenOfFeed < shared.Length)
                subscriber.ShareFrames(shared.AsMemory(subscriber.TakenOfFeed));
            else
                Give(subscriber);
            subscriber.TakenOfFeed = 0;
        }
        // Behind the last of them: who sees this takes no lock.
        Volatile.Write(ref _waiting, 0);
        if (_frames.Length > 0)
            ArrayPool<byte>.Shared.Return(_frames);
        _frames = [];
    }

    private void Give(Outbox outbox)
    {
        if (outbox.TakenOfFeed == _waiting)
            return;
        outbox.TakeFrames(_frames.AsSpan(outbox.TakenOfFeed, _waiting - outbox.TakenOfFeed));
        outbox.TakenOfFeed = _waiting;
    }

    private void Write(ReadOnlySpan<byte> message)
    {
        var needed = _waiting + FrameHeader.MaxBytes + message.Length;
        if (needed > _frames.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(Math.Max(needed, Math.Max(FirstBytes, 2 * _frames.Length)));
            _frames.AsSpan(0, _waiting).CopyTo(larger);
            if (_frames.Length > 0)
                ArrayPool<byte>.Shared.Return(_frames);
            _frames = larger;
        }
        _waiting += FrameHeader.Format(_frames.AsSpan(_waiting), Opcode.Text, message.Length);
        message.CopyTo(_frames.AsSpan(_waiting));
        _waiting += message.Length;
    }
}
