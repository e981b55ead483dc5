using AdvoCache.Core;

namespace AdvoCache.Log;

/// <summary>
/// What this node's clients asked for and the log has not answered yet, in order. Filled by connections, emptied by the applier;
/// in between the current route to the leader takes parcels from it.
/// Invariant: request numbers grow along the queue, the commands of a session keep their order, and a command is sent again only when it is certain that it never took effect.
/// </summary>
internal sealed class SubmissionQueue
{
    internal const int MaxPending = 256 * 1024;
    internal const long MaxPendingBytes = 256L * 1024 * 1024;

    /// <summary>Four times the largest <see cref="SendWindow"/>: more makes nobody faster, and others wait behind it (docs/adr/0098).</summary>
    internal const long CongestedBytes = 16 * 1024 * 1024;

    /// <summary>More than this is copied by another thread than the socket's, which copies as much for many small commands.</summary>
    internal const int MaxBytesHere = Parcel.MaxBytes;

    private const int MaxSpares = 16;

    private readonly Lock _gate = new();
    private readonly Stack<LinkedListNode<Parcel>> _spares = new(MaxSpares);
    private readonly LinkedList<Parcel> _parcels = [];
    private readonly SendWindow _window = new();
    private readonly TimeProvider _time;
    private readonly long _start;
    private readonly long _timeoutMs;

    /// <summary>All parcels before it are sent, and none from it on. Either may be thousands.</summary>
    private LinkedListNode<Parcel>? _firstUnsent;
    private ulong _lastRequest;
    private long _lastParcel;
    private int _pending;
    private long _pendingBytes;

    internal SubmissionQueue(TimeProvider time, TimeSpan timeout)
    {
        _time = time;
        _start = time.GetTimestamp();
        _timeoutMs = (long)timeout.TotalMilliseconds;
    }

    /// <summary>Raised when there is something to send.</summary>
    internal WorkSignal Work { get; init; } = new();

    /// <summary>Commands waiting for their outcome.</summary>
    internal int Pending => Volatile.Read(ref _pending);

    internal long PendingBytes => Volatile.Read(ref _pendingBytes);

    /// <summary>Queues a command. False: there are too many already, and nothing was queued.</summary>
    internal bool TrySubmit<TCommand>(in TCommand command, NodeRun run, SessionId by, Submission submission, Precedence precedence = default)
        where TCommand : struct, ICommand<TCommand>
    {
        GoOn where;
        lock (_gate)
        {
            if (_pending >= MaxPending || _pendingBytes >= MaxPendingBytes)
                return false;
            var ahead = precedence.IsSparse ? PlaceAhead(run, precedence.Behind?.Place) : null;
            var place = submission.Place = ahead ?? PlaceAtEnd(run);
            var request = ahead is null ? ++_lastRequest : ahead.Value.LastRequest + 1;
            var bytes = place.Value.Add(command, by, submission, request, NowMs() + _timeoutMs);
            if (precedence.IsSparse)
                place.Value.CountSparse(bytes);
            _pendingBytes += bytes;
            // A node's own commands may come from within the applier; a client's come from its socket.
            var isLone = ++_pending == 1 && by != SessionId.None;
            where = bytes > MaxBytesHere ? GoOn.OnPool : isLone ? GoOn.Here : GoOn.Later;
        }
        Work.Raise(where);
        return true;
    }

    /// <summary>The next parcel to send, now counted as sent; null when all are, or the <see cref="SendWindow"/> is full.</summary>
    internal Parcel? TakeUnsent()
    {
        lock (_gate)
        {
            if (_window.IsFull)
                return null;
            while (_firstUnsent is { } node)
            {
                if (node.Value.IsSettled)
                {
                    Remove(node);
                    continue;
                }
                // What timed out before it was sent was answered as "did not happen": it must not be sent now.
                if (node.Value.HasSettled)
                    node.Value = node.Value.Remainder();
                node.Value.Number = ++_lastParcel;
                _window.Add(node.Value);
                _firstUnsent = node.Next;
                return node.Value;
            }
            return null;
        }
    }

    /// <summary>
    /// Takes back what was sent as a parcel after <paramref name="lastReceived"/> (0: whatever was sent): the caller knows that none of
    /// it took or will take effect beyond what is settled.
    /// </summary>
    internal void TakeBack(long lastReceived)
    {
        lock (_gate)
        {
            _window.CutAfter(lastReceived);
            for (var node = _parcels.Last; node is not null; node = node.Previous)
            {
                if (node.Value.IsSent && node.Value.Number > lastReceived)
                    (node.Value, _firstUnsent) = (node.Value.Remainder(), node);
            }
        }
        Work.Raise();
    }

    /// <summary>Who waits for the command with that number, settled now; null if nobody does any more.</summary>
    internal Submission? Settle(ulong request)
    {
        List<Submission>? passedOver = null;
        Submission? found = null;
        bool maySendAgain;
        lock (_gate)
        {
            maySendAgain = _window.SlideTo(request);
            while (found is null && _parcels.First is { } node && node.Value.TrySettleFirst(request, out var settled))
            {
                Close(settled);
                if (settled.Request == request)
                    found = settled.Waiter;
                else
                    (passedOver ??= []).Add(settled.Waiter);
                if (node.Value is { IsSettled: true, IsSent: true })
                    Retire(node);
            }
        }
        if (maySendAgain)
            Work.Raise();
        // The log keeps the order of this queue, so there are none; if there ever were, nobody may be left waiting.
        passedOver?.ForEach(static waiter => waiter.Failed(maybe: true));
        return found;
    }

    /// <summary>Fails what has waited longer than the request timeout.</summary>
    internal void FailOverdue() => Fail(NowMs(), sentOnly: false);

    /// <summary>Fails what was sent: the state was replaced by a snapshot that may or may not contain it.</summary>
    internal void FailSent()
    {
        Fail(long.MaxValue, sentOnly: true);
        lock (_gate)
            _window.CutAfter(0);
        Work.Raise();
    }

    /// <summary>Fails everything: the node stops.</summary>
    internal void FailAll() => Fail(long.MaxValue, sentOnly: false);

    private void Fail(long deadlineUpTo, bool sentOnly)
    {
        List<(Submission Waiter, bool Maybe)>? failed = null;
        lock (_gate)
        {
            for (var node = _parcels.First; node is not null;)
            {
                var (parcel, next) = (node.Value, node.Next);
                while ((parcel.IsSent || !sentOnly) && parcel.TrySettleOverdue(deadlineUpTo, out var settled))
                {
                    Close(settled);
                    (failed ??= []).Add((settled.Waiter, parcel.IsSent));
                }
                // Nobody waits for it any more; without a leader nobody else would ever take it out.
                if (parcel.IsSettled)
                    Remove(node);
                node = next;
            }
        }
        failed?.ForEach(static outcome => outcome.Waiter.Failed(outcome.Maybe));
    }

    /// <summary>The first parcel that a sparse command may join, or else the next; none if both are without room, or it is the last.</summary>
    private LinkedListNode<Parcel>? PlaceAhead(NodeRun run, LinkedListNode<Parcel>? earliest)
    {
        var first = earliest is { Value.IsSent: false } ? earliest : _firstUnsent;
        return WithRoom(first) ?? WithRoom(first?.Next);

        LinkedListNode<Parcel>? WithRoom(LinkedListNode<Parcel>? node)
            => node is { Next: not null, Value: var parcel } && parcel.Run == run && parcel.HasSparseRoom(node == _firstUnsent) ? node : null;
    }

    private LinkedListNode<Parcel> PlaceAtEnd(NodeRun run)
    {
        var last = _parcels.Last;
        if (last is { Value: { IsSent: false, IsFull: false } } && last.Value.Run == run)
            return last;
        if (last is { Value.IsFull: true })
            _lastRequest += Parcel.MaxSparseCommands; // for those that may yet join it
        if (_spares.TryPop(out var spare))
            spare.Value.Reset(run);
        else
            spare = new(new(run));
        _parcels.AddLast(spare);
        _firstUnsent ??= spare;
        return spare;
    }

    /// <summary>For a parcel whose last command came through the log: whoever sent it has written all of it.</summary>
    private void Retire(LinkedListNode<Parcel> node)
    {
        Remove(node);
        if (_spares.Count < MaxSpares && node.Value.IsReusable)
            _spares.Push(node);
    }

    private void Remove(LinkedListNode<Parcel> node)
    {
        if (node == _firstUnsent)
            _firstUnsent = node.Next;
        _parcels.Remove(node);
    }

    private void Close(in Parcel.Settled settled)
    {
        settled.Waiter.Place = null;
        _pending--;
        _pendingBytes -= settled.Bytes;
    }

    private long NowMs() => (long)_time.GetElapsedTime(_start).TotalMilliseconds;
}
