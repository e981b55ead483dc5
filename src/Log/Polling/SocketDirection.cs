using System.Threading.Tasks.Sources;

namespace AdvoCache.Log;

/// <summary>
/// The reads or the writes of a socket that never blocks, one at a time: each is tried while the socket may be ready, and otherwise waits for <see cref="Signal"/>.
/// Invariant: a signal that comes after a try has begun leads to another try.
/// </summary>
internal abstract class SocketDirection : IValueTaskSource<int>, IValueTaskSource, IThreadPoolWorkItem
{
    private ManualResetValueTaskSourceCore<int> _outcome;
    private CancellationToken _token;
    private CancellationTokenRegistration _cancellation;
    private volatile State _state = State.MayBeReady;
    private bool _isUnderWay;

    private enum State
    {
        MayBeReady,
        NotReady,

        /// <summary>Not ready, and whoever signals goes on with what is under way.</summary>
        Awaited,
    }

    /// <summary>The socket may be ready. Who waits for that goes on on this thread.</summary>
    internal void Signal()
    {
        if (Interlocked.Exchange(ref _state, State.MayBeReady) == State.Awaited)
            GoOn();
    }

    /// <summary>The same for who cancels or closes, and may hold locks.</summary>
    internal void SignalElsewhere() => ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);

    void IThreadPoolWorkItem.Execute() => Signal();

    public int GetResult(short token)
    {
        try
        {
            return _outcome.GetResult(token);
        }
        finally
        {
            Volatile.Write(ref _isUnderWay, false);
        }
    }

    void IValueTaskSource.GetResult(short token) => GetResult(token);

    public ValueTaskSourceStatus GetStatus(short token) => _outcome.GetStatus(token);

    public void OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags)
        => _outcome.OnCompleted(continuation, state, token, flags);

    /// <summary>What is still to be filled or sent.</summary>
    protected Memory<byte> Bytes { get; set; }

    /// <summary>Begins a read or write; gives the version by which it is awaited.</summary>
    /// <exception cref="InvalidOperationException">The last has not been awaited to its end.</exception>
    internal short Begin(Memory<byte> bytes, CancellationToken token)
    {
        if (Interlocked.Exchange(ref _isUnderWay, true))
            throw new InvalidOperationException("Two reads, or two writes, of one socket at once.");
        _outcome.Reset();
        (Bytes, _token) = (bytes, token);
        _cancellation = token.UnsafeRegister(static direction => ((SocketDirection)direction!).SignalElsewhere(), this);
        GoOn();
        return _outcome.Version;
    }

    /// <summary>For who makes a try of its own at what waits: nobody else does until <see cref="GiveBack"/>. False: nothing waits.</summary>
    protected bool TryBorrow() => Interlocked.CompareExchange(ref _state, State.NotReady, State.Awaited) == State.Awaited;

    /// <summary>It waits for a signal again; if one has come meanwhile, it goes on on this thread.</summary>
    /// <param name="mayBeCancelled">False: bytes would be lost by that now.</param>
    protected void GiveBack(bool mayBeCancelled)
    {
        if (!mayBeCancelled)
            _token = default;
        GoOn();
    }

    /// <summary>False: the socket is not ready.</summary>
    /// <param name="result">For who awaits it.</param>
    /// <param name="isExhausted">The next would not find the socket ready.</param>
    /// <exception cref="IOException">The connection is broken.</exception>
    protected abstract bool TryFinish(out int result, out bool isExhausted);

    private void GoOn()
    {
        while (Interlocked.CompareExchange(ref _state, State.Awaited, State.NotReady) != State.NotReady)
        {
            Interlocked.Exchange(ref _state, State.NotReady);
            var (result, isExhausted, failure) = (0, false, default(Exception));
            try
            {
                if (_token.IsCancellationRequested)
                    failure = new OperationCanceledException(_token);
                else if (!TryFinish(out result, out isExhausted))
                    continue;
            }
            catch (Exception gone) when (gone is IOException or ObjectDisposedException)
            {
                failure = gone as IOException ?? new IOException("The connection was closed.", gone);
            }
            if (!isExhausted)
                _state = State.MayBeReady;
            _cancellation.Unregister();
            Bytes = default;
            if (failure is null)
                _outcome.SetResult(result);
            else
                _outcome.SetException(failure);
            return;
        }
    }
}
