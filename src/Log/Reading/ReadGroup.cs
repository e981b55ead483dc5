using System.Threading.Tasks.Sources;

namespace AdvoCache.Log;

/// <summary>
/// The reads that share one confirmation. Short ones go on on the event loop that took them, if that also hears the confirmation: waking another thread would cost more than
/// their answers take. So do pipelines of gets, while those of all together are few and have been for a while (docs/adr/0115, 0124). All others go on in the pool.
/// Invariant: nobody joins once it may be answered, and the first answer stands.
/// </summary>
internal sealed class ReadGroup : IValueTaskSource<bool>
{
    /// <summary>So many gets that come together are a short read; more are a pipeline.</summary>
    internal const int FewGets = 4;

    /// <summary>In a group with more, pipelines are worth the other processors.</summary>
    internal const int MaxGetsWithPipelines = 256;

    /// <summary>So many small answers take about a millisecond; with more the loop is to have help.</summary>
    private const int MaxOnLoops = 128;

    /// <summary>More than so many, with what waits in the pool already, are a crowd.</summary>
    private const int MaxInPool = 128;

    /// <summary>The tokens by which it is awaited. It is never used again, so they need not tell its uses apart.</summary>
    private const short ShortRead = 0, Pipeline = 1, LongRead = 2;

    /// <summary>While reads wait in the pool, those that follow come in small groups: so one small group does not say that the load is over.</summary>
    internal static readonly TimeSpan CalmAfter = TimeSpan.FromMilliseconds(250);

    /// <summary>The emptied list of a group that was answered, for the next that is made.</summary>
    private static List<Waiter>? _spare;

    /// <summary>Its own only until it is answered. The lock too: groups that have had the same list share it.</summary>
    private readonly List<Waiter> _waiting;
    private readonly long _beganAt;

    /// <summary>When the last large group before it began; null: none did within <see cref="CalmAfter"/>.</summary>
    private readonly long? _lastLargeAt;
    private volatile bool _isAnswered;
    private bool _hasPassed;
    private int _joined;
    private int _gets;

    /// <param name="last">The group before it, which nobody joins any more.</param>
    /// <param name="time">To tell how long ago one was large.</param>
    internal ReadGroup(ReadGroup? last, TimeProvider time)
    {
        _waiting = Interlocked.Exchange(ref _spare, null) ?? new(last?._joined ?? 0);
        _beganAt = time.GetTimestamp();
        var largeAt = last is { IsLarge: true } ? last._beganAt : last?._lastLargeAt;
        _lastLargeAt = largeAt is { } at && time.GetElapsedTime(at, _beganAt) <= CalmAfter ? at : null;
    }

    private bool IsLarge => _gets > MaxGetsWithPipelines;

    /// <summary>Under the barrier's gate. Who awaits it gets no synchronization context back.</summary>
    internal ValueTask<bool> JoinAsync(int? gets)
    {
        var kind = gets switch
        {
            null => LongRead,
            <= FewGets => ShortRead,
            _ => Pipeline,
        };
        _gets += gets ?? 0;
        return new(this, ++_joined > MaxOnLoops ? LongRead : kind);
    }

    /// <summary>The caller may hold locks.</summary>
    internal void Answer(bool passed)
    {
        lock (_waiting)
        {
            if (_isAnswered)
                return;
            _hasPassed = passed;
            _isAnswered = true;
        }
        var isCrowd = _waiting.Count + ThreadPool.PendingWorkItemCount > MaxInPool;
        foreach (var (loop, kind, goOn, state) in _waiting)
            Wake(loop, kind, goOn, state, isCrowd);
        _waiting.Clear();
        Volatile.Write(ref _spare, _waiting);
    }

    ValueTaskSourceStatus IValueTaskSource<bool>.GetStatus(short token) => _isAnswered ? ValueTaskSourceStatus.Succeeded : ValueTaskSourceStatus.Pending;

    bool IValueTaskSource<bool>.GetResult(short token) => _hasPassed;

    void IValueTaskSource<bool>.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags)
    {
        var loop = token == LongRead ? null : EventLoop.Current;
        lock (_waiting)
        {
            if (!_isAnswered)
            {
                _waiting.Add(new(loop, token, continuation, state));
                return;
            }
        }
        Wake(loop, token, continuation, state, isCrowd: false);
    }

    private void Wake(EventLoop? loop, short kind, Action<object?> goOn, object? state, bool isCrowd)
    {
        if (loop is not null && loop == EventLoop.Current && (kind == ShortRead || (_lastLargeAt is null && !IsLarge)))
            EventLoop.Later(goOn, state!);
        else if (isCrowd)
            _ = ReadScheduler.RunAsync(goOn, state);
        else
            ThreadPool.UnsafeQueueUserWorkItem(goOn, state, preferLocal: false);
    }

    private readonly record struct Waiter(EventLoop? Loop, short Kind, Action<object?> GoOn, object? State);
}
