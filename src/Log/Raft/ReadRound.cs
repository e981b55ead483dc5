namespace AdvoCache.Log;

/// <summary>A question to the others whether this node still leads.</summary>
internal sealed class ReadRound(int others, int needed)
{
    private readonly TaskCompletionSource _done = new();
    private int _expected;
    private int _heard;
    private int _missed;

    /// <summary>Completes when a majority has confirmed it, and fails with a <see cref="RouteClosedException"/> when not enough will.</summary>
    internal Task Done => _done.Task;

    /// <summary>Whether a majority is about to confirm it, unless something goes wrong.</summary>
    internal bool IsExpected => Volatile.Read(ref _expected) >= needed;

    /// <summary>One has been asked who is near and has nothing else to answer.</summary>
    internal void Expect() => Interlocked.Increment(ref _expected);

    /// <summary>Nobody waits for it any more once the token is cancelled: <see cref="Done"/> is cancelled too.</summary>
    internal CancellationTokenRegistration EndWith(CancellationToken token) => token.UnsafeRegister(static (done, token) => ((TaskCompletionSource)done!).TrySetCanceled(token), _done);

    /// <summary>One has confirmed it. Hold no lock: who waits goes on here.</summary>
    internal void Hear()
    {
        if (Interlocked.Increment(ref _heard) == needed)
            _done.TrySetResult();
    }

    /// <summary>One will not answer.</summary>
    internal void Miss()
    {
        if (Interlocked.Increment(ref _missed) == others - needed + 1)
            Fail();
    }

    /// <summary>One may never answer. If another will not, the round fails: only a new one asks that other again.</summary>
    internal void Stall()
    {
        if (Volatile.Read(ref _missed) > 0 && !Done.IsCompleted)
            Fail();
    }

    private void Fail() => ThreadPool.UnsafeQueueUserWorkItem(static done => done.TrySetException(new RouteClosedException()), _done, preferLocal: false);
}
