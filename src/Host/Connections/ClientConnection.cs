using System.Diagnostics;
using System.Text;
using AdvoCache.Core;
using AdvoCache.Host.Actions;
using AdvoCache.Host.Fanout;
using AdvoCache.Host.Frames;
using AdvoCache.Log;
using AdvoCache.Wire;

namespace AdvoCache.Host.Connections;

/// <summary>
/// One client's WebSocket: reads requests, has them carried out, and writes replies in their order.
/// Writes follow each other into the log without waiting, and so do gets that came together with one. Any other read waits for the writes before it, and a write for such reads,
/// so a connection always sees its own effects in order. Invariant: reply i is queued before reply i+1.
/// </summary>
internal sealed class ClientConnection
{
    /// <summary>Of one connection's writes on their way at once; a client that sends more is read from more slowly.</summary>
    private const long MaxBytesInFlight = 4 * 1024 * 1024;

    /// <summary>What a delete by prefix or suffix counts for beside its length: it looks at all keys of its sheet, and all tenants wait meanwhile.</summary>
    private const long ScanBytes = MaxBytesInFlight / 4;

    /// <summary>What counts for more overtakes nobody.</summary>
    private const int LongestSparseBytes = 8 * 1024;

    /// <summary>Messages that are taken one after the other before somebody else has a turn.</summary>
    private const int MaxMessagesAtOnce = 256;

    /// <summary>A connection that is idle keeps no larger message in memory.</summary>
    private const int KeptMessageBytes = 16 * 1024;
    private static readonly TimeSpan CloseGrace = TimeSpan.FromSeconds(1);

    /// <summary>So often in a row a client that leaves may take nothing of its answers for as long.</summary>
    private const int MaxGraces = 10;

    /// <summary>However much it still has to take.</summary>
    private static readonly TimeSpan LongestFarewell = TimeSpan.FromMinutes(10);

    private readonly ConnectionServices _services;
    private readonly MessageReader _reader;
    private readonly Outbox _outbox;
    private readonly KeepAlive _keepAlive;
    private readonly Request _request = new();
    private readonly InFlight _writes;
    private readonly SparePool<PendingReply> _spareReplies = new();
    private readonly SparePool<PendingGets> _spareGets = new();
    private readonly Action _abort;
    private readonly TaskCompletionSource _departed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _over = new();
    private ReadBatch _reads = new();
    private long _bytesInFlight;

    /// <summary>What it has written since it last asked <see cref="Pace"/>, and when that was.</summary>
    private int _bytesOfStep;
    private long _stepBegan;

    /// <summary>The longest request since no write was on its way: a get behind it may find its value.</summary>
    private int _longestWrite;
    private long _arrivalsAtLastWrite;
    private Submission? _lastSubmitted;
    private volatile bool _ending;
    private volatile bool _hasLeft;
    private volatile Departure? _departure;
    private int _turn = (int)Turn.Serving;

    internal ClientConnection(ConnectionServices services, MessageReader reader, Outbox outbox, KeepAlive keepAlive, Action abort)
    {
        _services = services;
        _reader = reader;
        _outbox = outbox;
        _writes = new(services.WriteShare);
        _keepAlive = keepAlive;
        _abort = abort;
    }

    /// <summary>Who ends a connection that is sent away: whoever finds it waiting for a message does, else its reading loop.</summary>
    private enum Turn
    {
        Waiting,
        Serving,
        Departing,
    }

    internal ConnectionServices Services => _services;

    internal CacheNode Node => _services.Node;

    internal Outbox Outbox => _outbox;

    /// <summary>Cancelled when nothing is written to the client any more. Needs no disposal, as it has no timer.</summary>
    internal CancellationToken Over => _over.Token;

    /// <summary>Set once by the first open that succeeds.</summary>
    internal OpenedSheet? Opened { get; set; }

    /// <summary>Of the sheet that it has opened, whether it subscribes or not.</summary>
    internal WriterPace? Pace { get; set; }

    /// <summary>Its request for a lock, while the cluster has it in the queue.</summary>
    internal LockWait LockWait { get; } = new();

    /// <summary>It takes the replica stream instead of a sheet.</summary>
    internal bool IsReplica { get; set; }

    /// <summary>Only close code 1000 is a goodbye: browsers end the connections of a page that is loaded anew with another.</summary>
    internal bool MayComeBack { get; set; }

    /// <summary>How long a batch of its requests may be; zero: it has not opened with batches.</summary>
    internal int BatchBytes { get; set; }

    /// <summary>An open was proposed, so the cluster may know this session.</summary>
    internal SessionId ProposedSession { get; set; }

    /// <summary>Whether the reads that wait came together with a write that is on its way: in the log they will mostly share its entry.</summary>
    private bool ReadsFollowWrite => !_writes.IsEmpty && _arrivalsAtLastWrite == _reader.Arrivals;

    /// <summary>Serves the connection until either side ends it.</summary>
    internal async Task RunAsync()
    {
        var closes = false;
        try
        {
            // A close frame that answers ours is no goodbye: the client was sent away and may come back.
            closes = await ServeAsync() && !_ending;
        }
        finally
        {
            _hasLeft = true;
            _reader.DropAside();
            var leaving = LeaveAsync(goodbye: closes && !(MayComeBack && _reader.GoodbyeCode != CloseCodes.Normal));
            if (closes)
            {
                // Who has the answer may count on its locks being free, on every node (docs/adr/0136).
                await leaving;
                _outbox.Close(_reader.GoodbyeCode, default);
            }
            _services.Broadcaster.Forget(this);
            await FinishAsync();
        }
    }

    /// <summary>Queues a reply. It leaves with the next flush.</summary>
    internal void Answer(scoped in ReplyFields fields)
    {
        if (!fields.Success)
            _services.Counts.Refused(fields.Code);
        var message = Scratch.Take();
        Messages.WriteReply(message, fields);
        _outbox.Text(message.WrittenSpan);
        if (fields.Index != 0)
            _services.Broadcaster.ToldIndex(this);
    }

    /// <summary>Queues a reply on the applier's thread; it leaves when the entry is applied to its end.</summary>
    internal void AnswerApplied(scoped in ReplyFields fields)
    {
        Answer(fields);
        _services.Broadcaster.FlushLater(this);
    }

    internal void Flush() => _outbox.Flush();

    /// <summary>Whether the broadcaster will flush it; the applier's own note.</summary>
    internal bool FlushIsDue { get; set; }

    /// <summary>When it was last told an index; the note of <see cref="IdleIndex"/>.</summary>
    internal long ToldIndexAt { get; set; }

    /// <summary>Ends the connection from this side: what is queued goes out, then the close frame.</summary>
    internal void EndWith(ushort code, ReadOnlySpan<byte> reason)
    {
        _ending = true;
        LockWait.End();
        _outbox.Close(code, reason);
        _ = AbortLaterAsync();
    }

    /// <summary>The cluster has ended the session. Who has left by himself takes his answers in his own time.</summary>
    internal void SessionEnded()
    {
        if (!_hasLeft)
            EndWith(CloseCodes.ServiceRestart, "this session is lost, reconnect"u8);
    }

    /// <summary>The connection is cut, for a client that has gone without a word. It waits for no lock any more, and what it has asked for behind one is not carried out.</summary>
    internal void WasCut()
    {
        _ending = true;
        LockWait.End();
    }

    /// <summary>
    /// Sends the client away: what it has asked is answered, then comes the close frame. Nothing that it asks from now on is carried out,
    /// so what has no answer when the close frame comes has not happened. After the limit the rest goes unanswered, and the frame says that in the place of the reason.
    /// </summary>
    internal void SendAway(ushort code, byte[] reason, TimeSpan limit)
    {
        if (Interlocked.CompareExchange(ref _departure, new(code, reason), null) is not null)
            return;
        LockWait.Refuse();
        if (Interlocked.Exchange(ref _turn, (int)Turn.Departing) == (int)Turn.Waiting)
            _ = DepartAsync();
        _ = EndLaterAsync(code, limit);
    }

    /// <summary>Refuses a request; earlier writes were answered before.</summary>
    internal void Refuse(ErrorCode code, ReadOnlySpan<byte> error) => Refuse(_request.Id.Span, code, error);

    /// <summary>The same for a request that may not be the one read last.</summary>
    internal void Refuse(ReadOnlySpan<byte> id, ErrorCode code, ReadOnlySpan<byte> error)
    {
        Answer(new() { Id = id, Error = error, Code = code });
        Flush();
    }

    internal void Refuse(ErrorCode code, string error) => Refuse(code, Encoding.UTF8.GetBytes(error));

    /// <summary>Refuses the rest of a batch as unavailable. The replies leave with the next flush.</summary>
    internal void RefuseReads(ReadBatch batch, int first, ReadOnlySpan<byte> why)
    {
        for (var read = first; read < batch.Count; read++)
            Answer(new() { Id = batch.Id(read), Error = why, Code = ErrorCode.Unavailable });
    }

    /// <summary>Refuses a request, behind everything asked before.</summary>
    internal async ValueTask SettleAndRefuseAsync(ErrorCode code, string error)
    {
        await SettleAsync();
        Refuse(code, error);
    }

    /// <summary>Hands a write to the log; its reply comes when this node applies it.</summary>
    internal ValueTask WriteAsync<TCommand>(in TCommand command, RequestAction action, ReadOnlyMemory<byte> key)
        where TCommand : struct, ICommand<TCommand>
    {
        if (!_reads.IsEmpty && !TrySubmitGets())
            return WriteBehindReadsAsync(command, action, key);
        if (!TrySubmit(command, action, key.Span))
            return RefuseWriteAsync();
        // While the client waits here, a large message keeps its room in the limit for all clients.
        var bytes = Interlocked.Read(ref _bytesInFlight);
        return bytes > MaxBytesInFlight || (bytes > MessageLimit.LittleBytes && Node.IsCongested) ? WritesDoneAsync() : _writes.WithinShareAsync();
    }

    /// <summary>Asks for a lock and waits for it as long as the request says. What the client asks for behind it waits too.</summary>
    internal async ValueTask AwaitLockAsync(AwaitLock command, ReadOnlyMemory<byte> key)
    {
        if (!_reads.IsEmpty)
            await FlushReadsAsync();
        if (!TrySubmit(command, RequestAction.Lock, key.Span))
        {
            await RefuseWriteAsync();
            return;
        }
        ForgetMessage();
        var answered = WritesDoneAsync().AsTask();
        // Whoever leaves gives up its place in the queue, and what it asked for behind it.
        if (await EndsBeforeAsync(answered))
            LockWait.End();
        await answered;
        if (LockWait.IsGivenUp)
            _reader.DropAside();
    }

    /// <summary>Reads on while a request waits for long; that is not valid any more. False: the connection ends, and nothing was asked behind it.</summary>
    internal async Task<bool> StaysForAsync(Task awaited)
    {
        ForgetMessage();
        return !await EndsBeforeAsync(awaited) || _reader.HasAside;
    }

    /// <summary>Queues a read; it is carried out with others as soon as nothing more is at hand.</summary>
    internal ValueTask ReadAsync(RequestAction action)
    {
        _reads.Add(action, _request);
        return _reads.IsFull && !(ReadsFollowWrite && TrySubmitGets()) ? FlushReadsAsync() : ValueTask.CompletedTask;
    }

    /// <summary>Has a request answered from this node's state as it is, behind everything asked before.</summary>
    internal async ValueTask AnswerNowAsync(Request request, Action<SheetStore, ClientConnection, Request> answer)
    {
        await SettleAsync();
        Node.Read((connection: this, request, answer), static (store, asked) =>
        {
            asked.answer(store, asked.connection, asked.request);
            return true;
        });
        Flush();
    }

    /// <summary>Everything asked before is answered when this completes.</summary>
    internal async ValueTask SettleAsync()
    {
        if (!_reads.IsEmpty)
            await FlushReadsAsync();
        await WritesDoneAsync();
    }

    internal void Finished(PendingReply reply)
    {
        _spareReplies.Return(reply, reply.BufferBytes);
        _writes.Exit();
    }

    internal void Finished(PendingGets gets, int count)
    {
        _spareGets.Return(gets, gets.BufferBytes);
        _writes.Exit(count);
    }

    /// <summary>To be called once in a <see cref="KeepAlive.Beat"/>.</summary>
    internal void Beat()
    {
        _keepAlive.Count();
        _spareReplies.Trim();
        _spareGets.Trim();
    }

    /// <summary>Puts aside what comes meanwhile, as long as there is room: so pings are answered and the end of the connection is noticed.</summary>
    private async ValueTask<bool> EndsBeforeAsync(Task awaited)
    {
        while (!awaited.IsCompleted && _reader.HasRoomAside)
        {
            var ahead = _reader.ReceiveAheadAsync();
            await Task.WhenAny(awaited, ahead);
            if (!ahead.IsCompleted)
                break;
            if (await ahead != Received.Message)
                return true;
            await Task.WhenAny(awaited, _reader.OfferAsideAsync());
        }
        return false;
    }

    private async ValueTask WriteBehindReadsAsync<TCommand>(TCommand command, RequestAction action, ReadOnlyMemory<byte> key)
        where TCommand : struct, ICommand<TCommand>
    {
        await FlushReadsAsync();
        await WriteAsync(command, action, key);
    }

    /// <summary>Hands the reads that wait to the log, where they count as writes of the length of their replies, since those wait for no room. False: they still wait, and are to be flushed.</summary>
    private bool TrySubmitGets()
    {
        if (!_reads.SuitsLog || Interlocked.Read(ref _bytesInFlight) > MaxBytesInFlight)
            return false;
        var replyBytes = _services.Reads.ReplyBytes(this, _reads, leastValueBytes: _writes.IsEmpty ? 0 : _longestWrite);
        if (replyBytes > Outbox.MaxCopiedBytes)
            return false;
        var gets = _spareGets.Take() ?? new(this);
        _writes.Enter(_reads.Count);
        var command = _reads.ToCommand();
        gets.Swap(ref _reads);
        if (TrySubmitInOrder(command, gets, replyBytes))
            return true;
        gets.Swap(ref _reads);
        Finished(gets, _reads.Count);
        return false;
    }

    /// <summary>Hands a command to the log; no read may wait before it. False: it is to be refused.</summary>
    private bool TrySubmit<TCommand>(in TCommand command, RequestAction action, ReadOnlySpan<byte> key)
        where TCommand : struct, ICommand<TCommand>
    {
        var reply = _spareReplies.Take() ?? new(this);
        reply.Prepare(action, key, _request.Id.Span);
        _arrivalsAtLastWrite = _reader.Arrivals;
        if (_writes.IsEmpty)
            _bytesInFlight = _longestWrite = 0;
        _longestWrite = Math.Max(_longestWrite, _reader.Message.Length);
        _writes.Enter();
        _bytesOfStep += _reader.Message.Length;
        var bytes = _reader.Message.Length + (action is RequestAction.DeletePrefix or RequestAction.DeleteSuffix ? ScanBytes : 0);
        if (TrySubmitInOrder(command, reply, bytes))
            return true;
        Finished(reply);
        return false;
    }

    /// <summary>Queues a command that counts for so many bytes, behind this connection's others.</summary>
    private bool TrySubmitInOrder<TCommand>(in TCommand command, Submission submission, long bytes)
        where TCommand : struct, ICommand<TCommand>
    {
        Interlocked.Add(ref _bytesInFlight, bytes);
        if (!Node.TrySubmit(command, ProposedSession, submission, new(IsSparse: bytes <= LongestSparseBytes && _reader.CameWithLittle, _lastSubmitted)))
            return false;
        _lastSubmitted = submission;
        return true;
    }

    private async ValueTask RefuseWriteAsync()
    {
        await WritesDoneAsync();
        Refuse(ErrorCode.Unavailable, Node.IsCutOff ? Refusals.UnavailableText(Node) : "unavailable: too many requests wait for a majority"u8);
    }

    /// <summary>Sparse, or who asks for its locks next would overtake its end.</summary>
    private Task LeaveAsync(bool goodbye)
        => ProposedSession == SessionId.None ? Task.CompletedTask : _services.LeaveAsync(ProposedSession, goodbye, new(IsSparse: Opened is not null, _lastSubmitted));

    /// <summary>True: the client has sent a close frame, and all before it is answered.</summary>
    private async Task<bool> ServeAsync()
    {
        var atOnce = 0;
        while (!_ending)
        {
            // A client that does not read its replies is not read from either.
            await _outbox.HasRoomAsync();
            var receiving = _reader.ReceiveAsync();
            atOnce = receiving.IsCompleted ? atOnce + 1 : 0;
            if (atOnce > MaxMessagesAtOnce)
            {
                // It always has another, and this is a socket's thread, for which other clients wait, and Raft.
                await Task.Yield();
                atOnce = 0;
            }
            if (!receiving.IsCompleted && !_reads.IsEmpty && !(ReadsFollowWrite && TrySubmitGets()))
                await AnswerReadsAsync(await ConfirmReadsAsync()); // FlushReadsAsync would be garbage for every read
            var waits = !receiving.IsCompleted || _departure is not null;
            if (waits && !TryTurn(from: Turn.Serving, to: Turn.Waiting))
                await DepartAsync();
            var received = await receiving;
            if (waits && !TryTurn(from: Turn.Waiting, to: Turn.Serving))
                await _departed.Task;
            if (received == Received.Message && BatchBytes > 0 && _reader.IsBatch)
            {
                _services.Counts.ReceivedBatch();
                received = _reader.Unpack(BatchBytes);
            }
            switch (received)
            {
                case Received.Message when _ending:
                    break;
                case Received.Message:
                    await HandleAsync();
                    if (_reader.Message.Length > KeptMessageBytes)
                        ForgetMessage();
                    if (_bytesOfStep >= WriterPace.StepBytes)
                        await PauseAsync();
                    break;
                case Received.Goodbye:
                    await SettleAsync();
                    return true;
                case Received.TooLarge:
                    await SettleAsync();
                    EndWith(CloseCodes.MessageTooBig, "message too large"u8);
                    return false;
                case Received.NoRoom:
                    await SettleAsync();
                    EndWith(CloseCodes.TryAgainLater, "too many large messages at once, try again"u8);
                    return false;
                default:
                    await SettleAsync();
                    if (_reader.Breach is { } code)
                        EndWith(code, default);
                    else
                        _outbox.Finish();
                    return false;
            }
        }
        return false;
    }

    private Task PauseAsync()
    {
        var pause = Pace?.PauseAfter(_bytesOfStep, Stopwatch.GetElapsedTime(_stepBegan)) ?? TimeSpan.Zero;
        (_bytesOfStep, _stepBegan) = (0, Stopwatch.GetTimestamp());
        if (pause > TimeSpan.Zero)
            _services.Counts.PausedWriter();
        return Task.Delay(pause);
    }

    /// <summary>False: the connection is being sent away.</summary>
    private bool TryTurn(Turn from, Turn to) => Interlocked.CompareExchange(ref _turn, (int)to, (int)from) == (int)from;

    private async Task DepartAsync()
    {
        await SettleAsync();
        if (_departure is { } departure)
            EndWith(departure.Code, departure.Reason);
        _departed.TrySetResult();
    }

    private async Task EndLaterAsync(ushort code, TimeSpan limit)
    {
        if (await Task.WhenAny(_departed.Task, Task.Delay(limit)) != _departed.Task)
            EndWith(code, "what has no answer may yet be carried out, use another node"u8);
    }

    private ValueTask HandleAsync()
    {
        switch (_request.Parse(_reader.Message))
        {
            case ParseOutcome.Ok:
                _services.Counts.Asked(_request.Action);
                return ActionTable.HandleAsync(this, _request);
            case ParseOutcome.BadRequest:
                return SettleAndRefuseAsync(ErrorCode.BadRequest, _request.Problem ?? "bad request");
            default:
                return SettleAndRefuseAsync(ErrorCode.InvalidJson, "invalid JSON");
        }
    }

    /// <summary>Whatever is still to be done with it has its own copy.</summary>
    private void ForgetMessage()
    {
        _request.Forget();
        _reader.Forget();
    }

    private async ValueTask FlushReadsAsync() => await AnswerReadsAsync(await ConfirmReadsAsync());

    private ValueTask<bool> ConfirmReadsAsync() => _writes.IsEmpty ? _services.Reads.ConfirmAsync(this, _reads) : ConfirmBehindWritesAsync();

    private async ValueTask<bool> ConfirmBehindWritesAsync()
    {
        await WritesDoneAsync();
        return await _services.Reads.ConfirmAsync(this, _reads);
    }

    private async ValueTask AnswerReadsAsync(bool isConfirmed)
    {
        await _services.Reads.AnswerAsync(this, _reads, isConfirmed);
        _reads.Clear();
        ReadReplies.OfThisThread.Flush(_outbox);
    }

    private ValueTask WritesDoneAsync()
    {
        var done = _writes.AtMostAsync(0);
        if (!done.IsCompletedSuccessfully)
            return ResetAsync(done);
        Interlocked.Exchange(ref _bytesInFlight, 0);
        return ValueTask.CompletedTask;

        async ValueTask ResetAsync(ValueTask waiting)
        {
            await waiting;
            Interlocked.Exchange(ref _bytesInFlight, 0);
        }
    }

    /// <summary>A client that does not answer a close frame is cut off.</summary>
    private async Task AbortLaterAsync()
    {
        await Task.Delay(CloseGrace * 2);
        _abort();
    }

    private async Task FinishAsync()
    {
        if (!_ending)
            await AnswersTakenAsync();
        using var grace = new CancellationTokenSource(CloseGrace);
        try
        {
            await _outbox.Ended.WaitAsync(grace.Token);
            if (_ending && !_outbox.Overflowed)
                await _reader.DrainAsync().WaitAsync(grace.Token);
        }
        catch (OperationCanceledException)
        {
            // The other end does not answer: the connection is cut.
        }
        _outbox.Abandon();
        await _over.CancelAsync();
        if (_outbox.Overflowed)
            _services.Counts.CutOffAsTooSlow();
    }

    /// <summary>Waits while a client that has said goodbye takes its answers, however slowly.</summary>
    private async Task AnswersTakenAsync()
    {
        var began = Environment.TickCount64;
        for (var graces = 0; graces < MaxGraces && !_services.IsStopping && Environment.TickCount64 - began < LongestFarewell.TotalMilliseconds; graces++)
        {
            try
            {
                await _outbox.Ended.WaitAsync(CloseGrace);
                return;
            }
            catch (TimeoutException)
            {
                if (_outbox.IsBeingTaken())
                    graces = 0;
            }
        }
    }
}

/// <summary>With what a connection is sent away.</summary>
internal sealed record Departure(ushort Code, byte[] Reason);

/// <summary>The sheet that a connection has opened.</summary>
internal sealed record OpenedSheet(SheetNumber Number, byte[] Name, HighWaterMark LongestValue);
