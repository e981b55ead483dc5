namespace AdvoCache.Client.Sessions;

/// <summary>
/// What came of a request. Its caller goes on in the global queue of the thread pool, where the sender waits too: so those who were answered together ask together again (docs/adr/0114).
/// Invariant: the first word counts, and no caller runs on the thread that says it.
/// </summary>
internal sealed class Outcome<T> : IThreadPoolWorkItem
{
    private readonly TaskCompletionSource<T> _source = new();
    private T? _result;
    private Exception? _failure;
    private bool _isKnown;

    internal Task<T> Task => _source.Task;

    internal void TrySetResult(T result) => Tell(result, failure: null);

    internal void FailObserved(Exception why) => Tell(default, why);

    void IThreadPoolWorkItem.Execute()
    {
        // Without a failure it is the result that was told, which is a T.
        if (_failure is null)
            _source.SetResult(_result!);
        else
            _source.FailObserved(_failure);
    }

    private void Tell(T? result, Exception? failure)
    {
        if (Interlocked.Exchange(ref _isKnown, true))
            return;
        (_result, _failure) = (result, failure);
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }
}
