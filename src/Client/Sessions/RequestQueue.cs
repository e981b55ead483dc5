using System.Threading.Channels;
using AdvoCache.Client.Wire;

namespace AdvoCache.Client.Sessions;

/// <summary>
/// All requests that wait for their answers, in the order of asking: those sent on the present connection first. Answers come in that
/// order. Invariant: after a broken connection what goes out again does so in the same order.
/// </summary>
internal sealed class RequestQueue(int maxPending, long maxPendingBytes, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<PendingRequest> _requests = [];

    /// <summary>Unlike a semaphore it wakes the sender behind the other work of the thread pool, so that more requests leave together.</summary>
    private readonly Channel<bool> _unsent = Channel.CreateBounded<bool>(1);
    private LinkedListNode<PendingRequest>? _nextUnsent;
    private long _bytes;
    private AdvoCacheException? _closed;
    private TaskCompletionSource? _emptied;

    internal int Count
    {
        get
        {
            lock (_gate)
                return _requests.Count;
        }
    }

    /// <summary>Puts a request at the end.</summary>
    /// <exception cref="AdvoCacheException">There are too many or too long ones, or the client is closed.</exception>
    internal void Add(PendingRequest request, TimeSpan timeout)
    {
        lock (_gate)
        {
            if (_closed is not null)
                throw new AdvoCacheException(_closed.Code, _closed.Message, cause: _closed);
            if (_requests.Count >= maxPending)
                throw new AdvoCacheException(ErrorCode.RateLimited, $"{maxPending} requests wait for their answers already.");
            if (_requests.Count > 0 && _bytes + request.Message.Length > maxPendingBytes)
                throw new AdvoCacheException(ErrorCode.RateLimited, $"The requests that wait for their answers would have more than {maxPendingBytes} bytes.");
            request.Deadline = time.GetTimestamp() + (long)(timeout.TotalSeconds * time.TimestampFrequency);
            request.Begin();
            var node = _requests.AddLast(request);
            _bytes += request.Message.Length;
            if (_nextUnsent is not null)
                return;
            _nextUnsent = node;
            Wake();
        }
    }

    /// <summary>The next request to send, now counted as sent; null: there is none.</summary>
    internal PendingRequest? TakeUnsent()
    {
        lock (_gate)
        {
            if (_nextUnsent is not { } node)
                return null;
            _nextUnsent = node.Next;
            node.Value.IsSent = true;
            return node.Value;
        }
    }

    internal ValueTask<bool> WaitForUnsentAsync(CancellationToken token) => _unsent.Reader.ReadAsync(token);

    /// <summary>Completes as soon as no request waits.</summary>
    internal Task WaitUntilEmptyAsync()
    {
        lock (_gate)
            return _requests.Count == 0 ? Task.CompletedTask : (_emptied ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
    }

    /// <summary>Gives an answer to the oldest request. False: none was sent.</summary>
    internal bool TryAnswer(in ServerMessage reply)
    {
        PendingRequest request;
        lock (_gate)
        {
            if (_requests.First is not { Value.IsSent: true } first)
                return false;
            request = first.Value;
            Remove(first);
        }
        request.Answered(reply);
        return true;
    }

    /// <summary>The connection is gone: what was sent goes out again if nothing of it was carried out, or if it may be repeated.</summary>
    internal void Reopen(bool nothingHappened)
    {
        List<PendingRequest>? over = null;
        lock (_gate)
        {
            for (var node = _requests.First; node is { Value.IsSent: true };)
            {
                var next = node.Next;
                if (node.Value.IsGivenUp || !(nothingHappened || node.Value.MayRepeat))
                {
                    (over ??= []).Add(node.Value);
                    Remove(node);
                }
                node.Value.IsSent = false;
                node.Value.MayHaveHappened |= !nothingHappened;
                node = next;
            }
            _nextUnsent = _requests.First;
            if (_nextUnsent is not null)
                Wake();
        }
        over?.ForEach(static request => request.Failed(new(ErrorCode.Unavailable, "The connection broke before the answer.", maybe: true)));
    }

    /// <summary>The connection was closed for a message's length: fails the longest that was sent. Not the oldest, since a proxy does not wait for the answers before it.</summary>
    internal void FailTooLarge()
    {
        PendingRequest? longest;
        lock (_gate)
        {
            longest = _requests.TakeWhile(static request => request.IsSent).MaxBy(static request => request.Message.Length);
            if (longest is null)
                return;
            Remove(_requests.Find(longest)!);
        }
        longest.Failed(new(ErrorCode.BadRequest, "The request is larger than the server takes (8 MiB unless it is set otherwise).", longest.MayHaveHappened));
    }

    /// <summary>Gives up what has waited too long.</summary>
    /// <param name="lastAttempt">Why there is no connection to send by; null: there is one.</param>
    internal void GiveUpOverdue(Exception? lastAttempt = null)
    {
        List<PendingRequest>? unsent = null;
        List<PendingRequest>? sent = null;
        lock (_gate)
        {
            var now = time.GetTimestamp();
            for (var node = _requests.First; node is not null;)
            {
                var (request, next) = (node.Value, node.Next);
                if (request.Deadline <= now && !request.IsGivenUp)
                {
                    request.IsGivenUp = true;
                    if (request.IsSent)
                    {
                        (sent ??= []).Add(request);
                    }
                    else
                    {
                        if (_nextUnsent == node)
                            _nextUnsent = next;
                        Remove(node);
                        (unsent ??= []).Add(request);
                    }
                }
                node = next;
            }
        }
        sent?.ForEach(static request => request.GiveUp());
        unsent?.ForEach(request => request.Failed(AdvoCacheException.NotInTime(request.MayHaveHappened, lastAttempt)));
    }

    /// <summary>Takes no more, and fails what waits.</summary>
    internal void Close(AdvoCacheException why)
    {
        PendingRequest[] rest;
        lock (_gate)
        {
            _closed ??= why;
            rest = [.. _requests];
            _requests.Clear();
            TellEmptied();
            _nextUnsent = null;
        }
        foreach (var request in rest)
            request.Failed(new(why.Code, why.Message, maybe: request.IsSent || request.MayHaveHappened, cause: why));
    }

    private void Remove(LinkedListNode<PendingRequest> node)
    {
        _requests.Remove(node);
        _bytes -= node.Value.Message.Length;
        if (_requests.Count == 0)
            TellEmptied();
    }

    private void TellEmptied()
    {
        _emptied?.SetResult();
        _emptied = null;
    }

    private void Wake() => _unsent.Writer.TryWrite(true);
}
