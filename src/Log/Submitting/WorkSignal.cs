namespace AdvoCache.Log;

/// <summary>
/// Wakes the one loop that waits for work; raising it many times before that waits wakes once. The loop can go on at once on the thread that
/// raises, which saves waking another: worth it for a lone request, while for many the other thread takes several together. Raised by an
/// <see cref="EventLoop"/> it has both: it goes on there, behind the round.
/// </summary>
/// <param name="holdMs">How long a hold lasts at most, in milliseconds.</param>
internal sealed class WorkSignal(long holdMs = WorkSignal.UsualHoldMs)
{
    /// <summary>A round trip to followers nearby takes less, unless something is in its way.</summary>
    private const long UsualHoldMs = 3;

    private readonly Lock _gate = new();

    /// <summary>Of the wait under way. A new one for each: who completes it may be slow, and must never meet the next wait.</summary>
    private TaskCompletionSource? _waiter;
    private bool _isRaised;

    /// <summary>One of the raises that the loop has not taken yet asked for it.</summary>
    private bool _needsPool;
    private long _heldUntil;
    private long _heldAt;

    /// <summary>Under the gate.</summary>
    private bool IsHeld => _heldUntil > 0 && Environment.TickCount64 - _heldAt < holdMs;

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
    internal Task WaitAsync(CancellationToken token)
    {
        if (token.IsCancellationRequested)
            return Task.FromCanceled(token);
        TaskCompletionSource waiter;
        lock (_gate)
        {
            if (_waiter is not null)
                throw new InvalidOperationException("Two loops wait for work.");
            if (TryTakeRaise(out var needsPool))
                return EventLoop.IsCurrent ? BehindTheRoundAsync(needsPool) : Task.CompletedTask;
            _waiter = waiter = new();
        }
        return token.CanBeCanceled ? WaitAsync(waiter, token) : waiter.Task;
    }

    private static void Complete(object waiter) => ((TaskCompletionSource)waiter).SetResult();

    private static void CompleteOnPool(object waiter) => ThreadPool.UnsafeQueueUserWorkItem(Complete, waiter, preferLocal: false);

    /// <summary>Other threads may always have more work, and the event loop would never get back to its sockets.</summary>
    private static Task BehindTheRoundAsync(bool onPool)
    {
        var waiter = new TaskCompletionSource();
        EventLoop.Later(onPool ? CompleteOnPool : Complete, waiter);
        return waiter.Task;
    }

    /// <summary>Under the gate. False: there is none, or it is held.</summary>
    private bool TryTakeRaise(out bool needsPool)
    {
        needsPool = _needsPool;
        if (!_isRaised || IsHeld)
            return false;
        _isRaised = _needsPool = false;
        return true;
    }

    /// <summary>Under the gate. Nobody, unless the loop waits and has a raise to take.</summary>
    private Waking TakeWaiter(GoOn where)
    {
        if (_waiter is not { } waiter || !TryTakeRaise(out var needsPool))
            return default;
        _waiter = null;
        return new(waiter, needsPool ? GoOn.OnPool : where);
    }

    private async Task WaitAsync(TaskCompletionSource waiter, CancellationToken token)
    {
        using (token.UnsafeRegister(static state => ((Wait)state!).End(), new Wait(this, waiter, token)))
            await waiter.Task.ConfigureAwait(false);
    }

    /// <summary>What is left of a raise for outside of the gate.</summary>
    private readonly record struct Waking(TaskCompletionSource? Waiter, GoOn Where)
    {
        internal void Go()
        {
            if (Waiter is null)
                return;
            if (Where is GoOn.Here)
                Complete(Waiter);
            else if (Where is GoOn.Later)
                EventLoop.Later(Complete, Waiter);
            else
                CompleteOnPool(Waiter);
        }
    }

    private sealed record Wait(WorkSignal Signal, TaskCompletionSource Waiter, CancellationToken Token)
    {
        /// <summary>Ends the wait if nobody has raised the signal before.</summary>
        internal void End()
        {
            lock (Signal._gate)
            {
                if (Signal._waiter != Waiter)
                    return;
                Signal._waiter = null;
            }
            // Whoever cancels has other things to do than what follows.
            ThreadPool.UnsafeQueueUserWorkItem(static wait => wait.Waiter.SetCanceled(wait.Token), this, preferLocal: false);
        }
    }
}
