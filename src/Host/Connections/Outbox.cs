using System.Runtime.InteropServices;
using AdvoCache.Host.Fanout;
using AdvoCache.Host.Frames;
using AdvoCache.Log;

namespace AdvoCache.Host.Connections;

/// <summary>
/// What waits to be written to one connection, in order: one <see cref="OutboxBatch"/> fills while the one before is written.
/// Invariant: frames leave in the order of the calls.
/// What a client asked for waits for room here and slows only that client; broadcasts do not wait: over the limit the connection is cut
/// off, and nobody waits for it alone (see <see cref="Backpressure"/>).
/// </summary>
internal sealed class Outbox(Stream stream, OutboxWriters writers, OutboxLimits limits, Action abort)
{
    /// <summary>The applier copies replies to gets here while no more than this waits.</summary>
    internal const int MaxCopiedBytes = 256 * 1024;

    /// <summary>Over this nothing more is taken on for the client, until it has read down to the low mark.</summary>
    private const long HighMarkBytes = 4 * 1024 * 1024;
    private const long LowMarkBytes = 1024 * 1024;

    private const int MaxHeaderBytes = FrameHeader.MaxBytes;

    /// <summary>What a message that is encoded later takes meanwhile, however small it becomes.</summary>
    private const int DeferredOverhead = 256;
    private const int MaxBytesHere = 64 * 1024;

    /// <summary>What is written in one go, so that it shows whether a slow client takes any of it.</summary>
    private const int PieceBytes = 256 * 1024;

    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>None while the last is being written and nothing has come since. So most clients only ever have one, which stays in the processor's cache.</summary>
    private OutboxBatch? _filling;
    private OutboxBatch? _spare;

    /// <summary>What was taken with <see cref="TryBeginHere"/>; of whoever writes.</summary>
    private OutboxBatch? _begun;

    /// <summary>Written since it last stood in its writers' line; of whoever writes.</summary>
    private int _bytesOfTurn;
    private bool _writing;
    private bool _closing;
    private bool _dead;
    private long _waitingBytes;

    /// <summary>Of messages that are encoded when their turn comes, among those. A client asked for them, so they are no sign that it does not read.</summary>
    private long _deferredBytes;

    /// <summary>What the node's limits know of the batch that fills and of the one being written; none for a little.</summary>
    private OutboxLimits.Backlog? _fillingBacklog;
    private OutboxLimits.Backlog? _leavingBacklog;
    private TaskCompletionSource? _roomWaiter;
    private TaskCompletionSource? _writeWaiter;
    private long _pieces;
    private long _piecesBefore;

    /// <summary>Completes when everything was written after <see cref="Close"/>, or when nothing can be written any more.</summary>
    internal Task Ended => _ended.Task;

    /// <summary>The changes of the sheet that its client has open. What the feed has for it comes before all that is queued here later.</summary>
    internal SheetFeed? Feed { get; set; }

    internal bool IsInCrowd => Feed is { IsCrowded: true };

    /// <summary>How much of what waits in the feed it has taken; the feed's note.</summary>
    internal int TakenOfFeed { get; set; }

    /// <summary>Whether the other end let too much pile up.</summary>
    internal bool Overflowed { get; private set; }

    /// <summary>Whether the other end reads fast enough for more to be taken on for it.</summary>
    internal bool HasRoom
        => Volatile.Read(ref _waitingBytes) is var waiting && (waiting <= OutboxLimits.StepBytes || (waiting <= HighMarkBytes && !limits.AllExceeded));

    /// <summary>Whether a sixteenth has piled up of what would cut it off.</summary>
    internal bool IsFarBehind => Volatile.Read(ref _waitingBytes) - Volatile.Read(ref _deferredBytes) > limits.Bytes / 16;

    /// <summary>How many writes have begun. It stands still while the other end does not read.</summary>
    internal long Pieces => Volatile.Read(ref _pieces);

    /// <summary>How many more bytes the applier may copy here for replies; none or less when much waits.</summary>
    internal long RoomHere => HasRoom ? MaxCopiedBytes - Volatile.Read(ref _waitingBytes) : 0;

    /// <summary>For who has begun to write: the first bytes, of which it may send some itself.</summary>
    internal Send Begun => new(stream, _begun?.Bytes ?? default);

    /// <summary>For who adds to it. Under the gate.</summary>
    private OutboxBatch Filling
    {
        get
        {
            if (_filling is null)
                (_filling, _spare) = (_spare ?? new(writers.Blocks), null);
            return _filling;
        }
    }

    /// <summary>Brings into the processor's cache what the next frame will touch, and answers a number that means nothing. It takes no lock, so several outboxes wait for memory together.</summary>
    internal int ReadAhead() => (_filling is { IsEmpty: true } ? 1 : 0) + (stream.CanWrite ? 1 : 0);

    /// <summary>Whether a write is under way of which the other end took something since this was asked last.</summary>
    internal bool IsBeingTaken()
    {
        lock (_gate)
        {
            var isMoving = _writing && _pieces != _piecesBefore;
            _piecesBefore = _pieces;
            return isMoving;
        }
    }

    /// <summary>Completes when there is room, or when there is nobody to make room for.</summary>
    internal ValueTask HasRoomAsync()
    {
        if (HasRoom)
            return ValueTask.CompletedTask;
        lock (_gate)
        {
            if (HasRoom || _dead)
                return ValueTask.CompletedTask;
            _roomWaiter ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
            FlushUnderLock();
            return new(_roomWaiter.Task);
        }
    }

    /// <summary>Flushes, and completes when the stream has taken one more batch, however much is queued behind that; or when nothing more will be sent.</summary>
    internal Task NextWriteAsync()
    {
        lock (_gate)
        {
            FlushUnderLock();
            return !_writing || _closing || _dead ? Task.CompletedTask : (_writeWaiter ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    /// <summary>Queues a text message that this client asked for, copying it. It leaves with the next <see cref="Flush"/>.</summary>
    internal void Text(ReadOnlySpan<byte> payload)
    {
        Feed?.GiveTo(this);
        // Longer than any value that is copied: it repeats a long key, say, and its client may never be told of a change.
        if (payload.Length > 2 * OutboxLimits.StepBytes)
            limits.Enforce();
        Queue(Opcode.Text, payload);
    }

    /// <summary>Queues a text message that the client did not ask for, copying it.</summary>
    internal void Broadcast(ReadOnlySpan<byte> payload)
    {
        Feed?.GiveTo(this);
        MakeRoom();
        lock (_gate)
        {
            if (!TryAccept(payload.Length))
                return;
            Filling.CopyMessage(Opcode.Text, payload);
            CountUnderLock();
        }
    }

    /// <summary>Queues frames out of the feed, copying them.</summary>
    internal void TakeFrames(ReadOnlySpan<byte> frames)
    {
        MakeRoom();
        lock (_gate)
        {
            if (!TryAccept(frames.Length))
                return;
            Filling.CopyFrames(frames);
            CountUnderLock();
        }
    }

    /// <summary>Queues frames that others queue too, and that nobody changes. Their array may be appended to.</summary>
    internal void ShareFrames(ArraySegment<byte> frames)
    {
        MakeRoom();
        lock (_gate)
        {
            if (!TryAccept(frames.Count))
                return;
            Filling.Share(frames);
            CountUnderLock();
        }
    }

    /// <summary>Queues a message of about so many bytes that is encoded when its turn comes.</summary>
    internal void Deferred(IDeferredMessage message, long bytes) => Defer(message, bytes);

    /// <summary>Queues messages of about so many bytes together that are encoded when their turn comes.</summary>
    internal void Deferred(IDeferredMessages messages, long bytes) => Defer(messages, bytes);

    /// <summary>Sends a ping or a pong.</summary>
    internal void Control(Opcode opcode, ReadOnlySpan<byte> payload)
    {
        Queue(opcode, payload);
        Flush();
    }

    /// <summary>Queues a close frame; nothing after it is sent.</summary>
    internal void Close(ushort code, ReadOnlySpan<byte> reason)
    {
        Feed?.GiveTo(this);
        lock (_gate)
        {
            if (_closing || _dead)
                return;
            Filling.CopyMessage(Opcode.Close, [(byte)(code >> 8), (byte)code, .. reason]);
            _closing = true;
        }
        Flush();
    }

    /// <summary>Sends what waits and nothing more.</summary>
    internal void Finish()
    {
        lock (_gate)
            _closing = true;
        Flush();
    }

    /// <summary>Gives the connection up: what waits is dropped.</summary>
    internal void Abandon()
    {
        lock (_gate)
        {
            DieUnderLock();
            if (!_writing)
                _ended.TrySetResult();
        }
    }

    /// <summary>Cuts the connection off as too slow, unless that backlog has ended meanwhile.</summary>
    internal void CutOffFor(OutboxLimits.Backlog backlog)
    {
        lock (_gate)
        {
            if (backlog == _fillingBacklog || backlog == _leavingBacklog)
                CutOffUnderLock();
        }
    }

    /// <summary>Has sent what was queued, unless a write is under way, which will.</summary>
    internal void Flush()
    {
        lock (_gate)
            FlushUnderLock();
    }

    /// <summary>As <see cref="Flush"/>, but the calling thread writes the first turn, as far as the socket takes it. That is long for an event loop.</summary>
    internal void FlushHere()
    {
        lock (_gate)
        {
            if (!TryBeginWriteUnderLock())
                return;
        }
        Write();
    }

    /// <summary>True: it is little, and the caller is to <see cref="Write"/> it, soon. False: it is sent without the caller, or there is nothing to send.</summary>
    internal bool TryBeginHere()
    {
        lock (_gate)
        {
            if (_writing)
                return false;
            _filling?.Seal();
            if (_filling is not (null or { IsOnePart: true, Bytes.Length: <= MaxBytesHere }))
            {
                FlushUnderLock();
                return false;
            }
            if (!TryBeginWriteUnderLock())
                return false;
            _begun = TakeBatchUnderLock();
            return true;
        }
    }

    private void Queue(Opcode opcode, ReadOnlySpan<byte> payload)
    {
        lock (_gate)
        {
            if (_closing || _dead)
                return;
            _waitingBytes += payload.Length + MaxHeaderBytes;
            Filling.CopyMessage(opcode, payload);
            CountUnderLock();
        }
    }

    private void Defer(object message, long bytes)
    {
        Feed?.GiveTo(this);
        bytes += DeferredOverhead;
        lock (_gate)
        {
            if (_closing || _dead)
                return;
            _waitingBytes += bytes;
            _deferredBytes += bytes;
            Filling.Defer(message);
            CountUnderLock();
        }
    }

    private void FlushUnderLock()
    {
        if (TryBeginWriteUnderLock())
            writers.Write(this);
    }

    /// <summary>False: there is nothing to write, or somebody does.</summary>
    private bool TryBeginWriteUnderLock()
    {
        if (_writing || _dead || (_filling is null or { IsEmpty: true } && !_closing))
            return false;
        return _writing = true;
    }

    private void DieUnderLock()
    {
        _dead = true;
        // Whoever has more for it finds room, and it goes nowhere.
        _waitingBytes = _deferredBytes = 0;
        _fillingBacklog?.End();
        _leavingBacklog?.End();
        _fillingBacklog = _leavingBacklog = null;
        Wake(ref _writeWaiter);
        Wake(ref _roomWaiter);
    }

    /// <summary>Writes what waits, on the calling thread as long as the socket takes it. Called by its writers, after a flush, or by who has begun it.</summary>
    /// <param name="sent">How many bytes of <see cref="Begun"/> the caller has sent.</param>
    internal void Write(int sent = 0) => _ = WriteAsync(sent);

    private async Task WriteAsync(int sent)
    {
        (var begun, _begun) = (_begun, null);
        _bytesOfTurn = 0;
        try
        {
            if (sent < begun?.Bytes.Length)
                await WritePiecesAsync(begun.Bytes[sent..]);
            for (var batch = TakeBatch(written: begun); batch is not null; batch = TakeBatch(written: batch))
            {
                await TurnAsync();
                await (batch.IsOnePart ? WriteInTurnAsync(batch.Bytes) : WritePartsAsync(batch));
            }
        }
        catch (Exception gone) when (gone is IOException or OperationCanceledException or ObjectDisposedException or InvalidOperationException)
        {
            // The other end is gone; the reading side notices too and cleans up.
            lock (_gate)
                DieUnderLock();
            _ended.TrySetResult();
        }
    }

    private void TakeBackUnderLock(OutboxBatch batch)
    {
        _waitingBytes = Math.Max(0, _waitingBytes - batch.WaitingBytes);
        _deferredBytes = Math.Max(0, _deferredBytes - batch.DeferredBytes);
        _leavingBacklog?.End();
        _leavingBacklog = null;
        batch.Clear();
        if (_filling is null)
            _filling = batch;
        else
            _spare = batch;
        Wake(ref _writeWaiter);
        if (_waitingBytes <= LowMarkBytes)
            Wake(ref _roomWaiter);
    }

    private static void Wake(ref TaskCompletionSource? waiter)
    {
        waiter?.TrySetResult();
        waiter = null;
    }

    private OutboxBatch? TakeBatch(OutboxBatch? written)
    {
        lock (_gate)
        {
            if (written is not null)
                TakeBackUnderLock(written);
            if (TakeBatchUnderLock() is { } batch)
                return batch;
            _writing = false;
            if (_closing || _dead)
                _ended.TrySetResult();
            return null;
        }
    }

    private OutboxBatch? TakeBatchUnderLock()
    {
        if (_filling is not { IsEmpty: false } batch || _dead)
            return null;
        batch.Seal();
        _filling = null;
        (_leavingBacklog, _fillingBacklog) = (_fillingBacklog, null);
        // Only one batch is on its way at a time, so all that waits now is in it.
        (batch.WaitingBytes, batch.DeferredBytes) = (_waitingBytes, _deferredBytes);
        return batch;
    }

    private async ValueTask WritePartsAsync(OutboxBatch batch)
    {
        for (var part = 0; part < batch.Parts;)
        {
            if (batch.DeferredOf(part) is { } deferred)
            {
                await (deferred is IDeferredMessages messages ? WriteDeferredAsync(messages) : WriteDeferredAsync((IDeferredMessage)deferred));
                part++;
                continue;
            }
            await TurnAsync();
            await WriteInTurnAsync(batch.Gather(ref part, writers.Parts, out var buffer));
            if (buffer is not null)
                writers.Parts.Return(buffer); // not after a failure: the stream may hold it still
        }
    }

    /// <summary>In one frame if it is short, else in parts, so that not all of it has to be in memory.</summary>
    private async Task WriteDeferredAsync(IDeferredMessage message)
    {
        await message.Ready;
        var header = new byte[MaxHeaderBytes];
        var part = writers.Parts.Get();
        for (bool isFirst = true, isLast = false; !isLast; isFirst = false)
        {
            await Task.Yield(); // a large sheet takes its time, which is not a socket's
            part.ResetWrittenCount();
            part.Advance(MaxHeaderBytes);
            isLast = !message.WritePart(part);
            // The header is as long as it has to be, and stands right before the part.
            var length = FrameHeader.Format(header, isFirst ? Opcode.Text : Opcode.Continuation, part.WrittenCount - MaxHeaderBytes, isLast);
            var frame = MemoryMarshal.AsMemory(part.WrittenMemory)[(MaxHeaderBytes - length)..];
            header.AsMemory(0, length).CopyTo(frame);
            await WritePiecesAsync(frame);
        }
        writers.Parts.Return(part); // as above
    }

    /// <summary>Many messages a write, as with those that were queued one by one.</summary>
    private async Task WriteDeferredAsync(IDeferredMessages messages)
    {
        for (var hasMore = true; hasMore;)
        {
            await Task.Yield(); // as above
            var (message, frames) = (writers.Parts.Get(), writers.Parts.Get());
            while (frames.WrittenCount < IDeferredMessage.PartBytes && (hasMore = messages.TryWriteNext(message)))
            {
                frames.Advance(FrameHeader.Frame(frames.GetSpan(MaxHeaderBytes + message.WrittenCount), Opcode.Text, message.WrittenSpan));
                message.ResetWrittenCount();
            }
            writers.Parts.Return(message);
            await WritePiecesAsync(frames.WrittenMemory);
            writers.Parts.Return(frames); // as above
        }
    }

    /// <summary>A client that always has more would keep the thread, and those behind it be cut off as too slow.</summary>
    private Task TurnAsync()
    {
        if (_bytesOfTurn < OutboxWriters.TurnBytes)
            return Task.CompletedTask;
        _bytesOfTurn = 0;
        return writers.NextTurnAsync(this);
    }

    private ValueTask WriteInTurnAsync(ReadOnlyMemory<byte> bytes)
    {
        _bytesOfTurn += bytes.Length;
        return WritePiecesAsync(bytes);
    }

    private ValueTask WritePiecesAsync(ReadOnlyMemory<byte> bytes)
    {
        _pieces++;
        return bytes.Length <= PieceBytes ? stream.WriteAsync(bytes) : WriteManyAsync(bytes);
    }

    private async ValueTask WriteManyAsync(ReadOnlyMemory<byte> bytes)
    {
        for (; bytes.Length > PieceBytes; bytes = bytes[PieceBytes..])
        {
            await stream.WriteAsync(bytes[..PieceBytes]);
            _pieces++;
        }
        await stream.WriteAsync(bytes);
    }

    /// <summary>Before a broadcast joins a backlog. Outside of the gate, because other outboxes may have to go.</summary>
    private void MakeRoom()
    {
        if (_fillingBacklog is not null || _leavingBacklog is not null)
            limits.Enforce();
    }

    private bool TryAccept(int bytes)
    {
        if (_closing || _dead)
            return false;
        var piledUp = _waitingBytes - _deferredBytes;
        if (piledUp == 0 || piledUp + bytes <= limits.Bytes)
        {
            _waitingBytes += bytes + MaxHeaderBytes;
            return true;
        }
        CutOffUnderLock();
        return false;
    }

    private void CutOffUnderLock()
    {
        Overflowed = true;
        DieUnderLock();
        _filling = null;
        _ended.TrySetResult();
        ThreadPool.UnsafeQueueUserWorkItem(static cut => cut(), abort, preferLocal: false);
    }

    /// <summary>Is to follow when something was added.</summary>
    private void CountUnderLock()
    {
        if (_waitingBytes - _deferredBytes < OutboxLimits.StepBytes)
            return;
        while (Filling.NextUncounted() is { } shared)
            (_fillingBacklog ??= limits.Begin(this)).AddShared(shared);
        var grown = Filling.CopiedBytes - (_fillingBacklog?.CopiedBytes ?? 0);
        if (grown >= OutboxLimits.StepBytes)
            (_fillingBacklog ??= limits.Begin(this)).AddCopied(grown);
    }
}
