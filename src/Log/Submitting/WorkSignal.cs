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
    private long _heldUntil;
    private long _heldAt;

    /// <summary>Under the gate.</summary>
    private bool IsHeld => _heldUntil > 0 && Environment.TickCount64 - _heldAt < holdMs;

    /// <summary>Wakes the loop.</summary>
    /// <param name="here">It may run on this thread until it waits for something: hold no lock that it needs.</param>
    /// <param name="isLarge">The work is too much for a thread that serves sockets, so it goes to the pool in any case.</param>
    internal void Raise(bool here = false, bool isLarge = false)
    {
        TaskCompletionSource? waiter;
        lock (_gate)
        {
            if (IsHeld)
            {
                _isRaised = true;
                return;
            }
            waiter = _waiter;
            _waiter = null;
            _isRaised = waiter is null;
        }
        if (waiter is null)
            return;
        if (isLarge)
            ThreadPool.UnsafeQueueUserWorkItem(Complete, waiter, preferLocal: false);
        else if (here && !EventLoop.IsCurrent)
            waiter.SetResult();
        else
            EventLoop.Later(Complete, waiter);
    }

    /// <summary>
    /// For the loop: from now on raising wakes nobody, so that work comes together, until <see cref="Release"/> is called with that number; or raised after the longest hold, it wakes again.
    /// </summary>
    internal void Hold(long until)
    {
        lock (_gate)
            (_heldUntil, _heldAt) = (until, Environment.TickCount64);
    }

    /// <summary>Ends a hold up to a number. If it was raised meanwhile, the loop goes on on this thread until it waits for something: hold no lock that it needs.</summary>
    internal void Release(long reached)
    {
        TaskCompletionSource? waiter = null;
        lock (_gate)
        {
            if (_heldUntil == 0 || reached < _heldUntil)
                return;
            _heldUntil = 0;
            if (_isRaised && _waiter is not null)
            {
                (waiter, _waiter) = (_waiter, null);
                _isRaised = false;
            }
        }
        waiter?.SetResult();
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
            if (_isRaised && !IsHeld)
            {
                _isRaised = false;
                return EventLoop.IsCurrent ? BehindTheRoundAsync() : Task.CompletedTask;
            }
            _waiter = waiter = new();
        }
        return token.CanBeCanceled ? WaitAsync(waiter, token) : waiter.Task;
    }

    private static void Complete(object waiter) => ((TaskCompletionSource)waiter).SetResult();

    /// <summary>Other threads may always have more work, and the event loop would never get back to its sockets.</summary>
    private static Task BehindTheRoundAsync()
    {
        var waiter = new TaskCompletionSource();
        EventLoop.Later(Complete, waiter);
        return waiter.Task;
    }

    private async Task WaitAsync(TaskCompletionSource waiter, CancellationToken token)
    {
        using (token.UnsafeRegister(static state => ((Wait)state!).End(), new Wait(this, waiter, token)))
            await waiter.Task.ConfigureAwait(false);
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
