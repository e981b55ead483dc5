using System.Runtime.CompilerServices;

namespace AdvoCache.Log;

/// <summary>
/// Wakes the one loop that waits for work; raising it many times before that waits wakes once. The loop can go on at once on the thread that
/// raises, which saves waking another: worth it for a lone request, while for many the other thread takes several together. Raised by an
/// <see cref="EventLoop"/> it has both: it goes on there, behind the round.
/// </summary>
/// <param name="holdMs">How long a hold lasts at most, in milliseconds of a clock that ticks every 1 to 10 on Linux.</param>
internal sealed class WorkSignal(long holdMs = WorkSignal.UsualHoldMs)
{
    /// <summary>A round trip to followers nearby takes less, unless something is in its way.</summary>
    private const long UsualHoldMs = 3;

    private readonly Lock _gate = new();

    /// <summary>How the loop goes on, while it waits.</summary>
    private Action? _waiter;
    private CancellationToken _token;
    private CancellationTokenRegistration _cancellation;
    private bool _isRaised;

    /// <summary>One of the raises that the loop has not taken yet asked for it.</summary>
    private bool _needsPool;
    private long _heldUntil;
    private long _heldAt;

    /// <summary>Under the gate.</summary>
    private bool HasWork => _isRaised && (_heldUntil == 0 || Environment.TickCount64 - _heldAt >= holdMs);

    /// <summary>Wakes the loop.</summary>
    internal void Raise(GoOn where = GoOn.Later)
    {
        Waking waking;
        lock (_gate)
        {
            _isRaised = true;
            _needsPool |= where is GoOn.OnPool;
            waking = TakeWaiter(where is GoOn.Here && EventLoop.IsCurrent ? GoOn.Later : where);
        }
        waking.Go();
    }

    /// <summary>
    /// For the loop: from now on raising wakes nobody, so that work comes together, until <see cref="Release"/> is called with that number; or raised after the longest hold, it wakes again.
    /// </summary>
    internal void Hold(long until)
    {
        lock (_gate)
            (_heldUntil, _heldAt) = (until, Environment.TickCount64);
    }

    /// <summary>Ends a hold up to a number. If it was raised meanwhile, the loop may go on on this thread until it waits for something: hold no lock that it needs.</summary>
    internal void Release(long reached)
    {
        Waking waking;
        lock (_gate)
        {
            if (_heldUntil == 0 || reached < _heldUntil)
                return;
            _heldUntil = 0;
            waking = TakeWaiter(GoOn.Here);
        }
        waking.Go();
    }

    /// <summary>Completes when it is raised, or was since the last wait. What was queued before the raise is seen after it.</summary>
    /// <exception cref="InvalidOperationException">Another loop waits already.</exception>
    internal Wait WaitAsync(CancellationToken token)
    {
        lock (_gate)
        {
            if (_waiter is not null)
                throw new InvalidOperationException("Two loops wait for work.");
            // Other threads may always have more work, and an event loop would never get back to its sockets.
            return new(this, isCompleted: token.IsCancellationRequested || (HasWork && !EventLoop.IsCurrent), token);
        }
    }

    private void Park(Action waiter, CancellationToken token)
    {
        var cancellation = token.UnsafeRegister(static signal => ((WorkSignal)signal!).Cancelled(), this);
        Waking waking;
        lock (_gate)
        {
            (_waiter, _token, _cancellation) = (waiter, token, cancellation);
            waking = TakeWaiter(GoOn.Later);
        }
        waking.Go();
    }

    /// <summary>Whoever cancels has other things to do than what follows. If this comes late, the next wait is none the worse.</summary>
    private void Cancelled()
    {
        Waking waking;
        lock (_gate)
            waking = TakeWaiter(GoOn.OnPool);
        waking.Go();
    }

    /// <summary>Under the gate. Nobody, unless the loop waits and has work or is cancelled.</summary>
    private Waking TakeWaiter(GoOn where)
    {
        if (_waiter is not { } waiter || !(HasWork || _token.IsCancellationRequested))
            return default;
        _waiter = null;
        _cancellation.Unregister();
        return new(waiter, _needsPool || _token.IsCancellationRequested ? GoOn.OnPool : where);
    }

    /// <summary>To be awaited once, at once. Unlike a task it is no garbage, and there is one for every entry.</summary>
    internal readonly struct Wait(WorkSignal signal, bool isCompleted, CancellationToken token) : INotifyCompletion
    {
        public bool IsCompleted => isCompleted;

        public Wait GetAwaiter() => this;

        public void OnCompleted(Action continuation) => signal.Park(continuation, token);

        /// <summary>Takes all raises so far; a wait that is cancelled leaves them to the next.</summary>
        public void GetResult()
        {
            token.ThrowIfCancellationRequested();
            lock (signal._gate)
                signal._isRaised = signal._needsPool = false;
        }
    }

    /// <summary>What is left of a raise for outside of the gate.</summary>
    private readonly record struct Waking(Action? Waiter, GoOn Where)
    {
        internal void Go()
        {
            if (Waiter is null)
                return;
            if (Where is GoOn.Here)
                Waiter();
            else if (Where is GoOn.Later)
                EventLoop.Later(static waiter => ((Action)waiter)(), Waiter);
            else
                ThreadPool.UnsafeQueueUserWorkItem(static waiter => waiter(), Waiter, preferLocal: false);
        }
    }
}
