using System.Threading.Tasks.Sources;

namespace AdvoCache.Log;

/// <summary>
/// The reads that share one confirmation. Short ones go on on the event loop that took them, if that also hears the confirmation: waking another thread would cost more than
/// their answers take. So do pipelines of gets, while those of all together are few and have been for a while (docs/adr/0115). All others go on in the pool.
/// Invariant: nobody joins once it may be answered, and the first answer stands.
/// </summary>
/// <param name="expected">About how many will join.</param>
/// <param name="isCalm">No group before it has been large lately.</param>
internal sealed class ReadGroup(int expected = 0, bool isCalm = true) : IValueTaskSource<bool>
{
    /// <summary>In a group with more, pipelines are worth the other processors.</summary>
    internal const int MaxGetsWithPipelines = 256;

    /// <summary>So many small answers take about a millisecond; with more the loop is to have help.</summary>
    private const int MaxOnLoops = 128;

    /// <summary>More than so many, with what waits in the pool already, are a crowd.</summary>
    private const int MaxInPool = 128;

    /// <summary>The tokens by which it is awaited. It is never used again, so they need not tell its uses apart.</summary>
    private const short ShortRead = 0, Pipeline = 1, LongRead = 2;

    private readonly List<(EventLoop? Loop, short Kind, Action<object?> GoOn, object? State)> _waiting = new(expected);
    private volatile bool _isAnswered;
    private bool _hasPassed;
    private int _gets;

    /// <summary>How many have joined.</summary>
    internal int Count { get; private set; }

    internal bool IsLarge => _gets > MaxGetsWithPipelines;

    /// <summary>Under the barrier's gate. Who awaits it gets no synchronization context back.</summary>
    internal ValueTask<bool> JoinAsync(int? gets)
    {
        _gets += gets ?? 0;
        return new(this, ++Count > MaxOnLoops || gets is null ? LongRead : gets <= CacheNode.FewGets ? ShortRead : Pipeline);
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
                _waiting.Add((loop, token, continuation, state));
                return;
            }
        }
        Wake(loop, token, continuation, state, isCrowd: false);
    }

    private void Wake(EventLoop? loop, short kind, Action<object?> goOn, object? state, bool isCrowd)
    {
        if (loop is not null && loop == EventLoop.Current && (kind == ShortRead || (isCalm && !IsLarge)))
            EventLoop.Later(goOn, state!);
        else if (isCrowd)
            _ = ReadScheduler.RunAsync(goOn, state);
        else
            ThreadPool.UnsafeQueueUserWorkItem(goOn, state, preferLocal: false);
    }
}
