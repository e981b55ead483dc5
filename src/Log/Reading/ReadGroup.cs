namespace AdvoCache.Log;

/// <summary>
/// The reads that share one confirmation. Short ones go on on the event loop that took them, if that also hears the confirmation: waking another thread would cost more than
/// their answers take. All others go on in the pool. Invariant: nobody joins once it may be answered.
/// </summary>
internal sealed class ReadGroup
{
    /// <summary>With more a loop does better to take the next requests meanwhile.</summary>
    private const int MaxOnLoops = 16;

    private readonly TaskCompletionSource<bool> _inPool = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>A task for each: of those who await the same, only the first goes on where it is completed.</summary>
    private readonly List<(EventLoop Loop, TaskCompletionSource<bool> Passed)> _onLoops = [];

    /// <summary>Under the barrier's gate.</summary>
    internal Task<bool> Join(bool isShort)
    {
        if (!isShort || _onLoops.Count == MaxOnLoops || EventLoop.Current is not { } loop)
            return _inPool.Task;
        _onLoops.Add((loop, new()));
        return _onLoops[^1].Passed.Task;
    }

    /// <summary>The caller may hold locks.</summary>
    internal void Answer(bool passed)
    {
        _inPool.TrySetResult(passed);
        Action<object> answer = read => ((TaskCompletionSource<bool>)read).TrySetResult(passed);
        foreach (var (loop, read) in _onLoops)
        {
            if (loop == EventLoop.Current)
                EventLoop.Later(answer, read);
            else
                ThreadPool.UnsafeQueueUserWorkItem(answer, read, preferLocal: false);
        }
    }
}
