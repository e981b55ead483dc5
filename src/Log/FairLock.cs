using System.Diagnostics;

namespace AdvoCache.Log;

/// <summary>
/// A reentrant lock that soon goes to who waits. A running thread may get ahead of a sleeping one, which saves switches between threads. <see cref="Lock"/> allows that for 100 ms, and a thread
/// that is out of the lock for microseconds only keeps all others out for as long (docs/adr/0071). Here those who have to wait stand in a queue, and only its head asks for the lock (docs/adr/0074).
/// Invariant: they get it in the order in which they came, and nobody gets ahead of a thread that has been the head for <see cref="Patience"/>.
/// </summary>
/// <remarks>The queue is that of a CLH lock: Magnusson, Landin and Hagersten, Queue locks on cache coherent multiprocessors (1994).</remarks>
internal sealed class FairLock
{
    /// <summary>With none, threads that hold it briefly would take turns at sleeping.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(1);

    /// <summary>Who has kept the head waiting for so long has a large state to go through. Well below an election timeout.</summary>
    private static readonly TimeSpan Stall = TimeSpan.FromMilliseconds(50);

    /// <summary>What this thread will leave in a queue for the one behind it.</summary>
    [ThreadStatic]
    private static ManualResetEventSlim? _spare;

    private readonly Lock _lock = new();

    /// <summary>Set when the last in the queue has left it.</summary>
    private ManualResetEventSlim _tail = new(initialState: true, spinCount: 0);

    /// <summary>Since when the head of the queue asks for the lock, or 0.</summary>
    private long _awaitedSince;

    /// <summary>Whether the head has waited so long that it is the next.</summary>
    internal bool IsOverdue => HeadHasWaited(Patience);

    /// <summary>Waits for it.</summary>
    internal Scope EnterScope()
    {
        Enter();
        return new(this);
    }

    /// <summary>Waits for it; <see cref="Exit"/> is to follow.</summary>
    internal void Enter()
    {
        if (TryEnter())
            return;
        var own = _spare ?? new(initialState: false, spinCount: 0);
        var ahead = Interlocked.Exchange(ref _tail, own);
        WaitBehind(ahead);
        // Nobody else looks at it any more, while the next may look at this thread's own for a long time.
        ahead.Reset();
        _spare = ahead;
        Volatile.Write(ref _awaitedSince, Stopwatch.GetTimestamp());
        if (!_lock.TryEnter(Stall))
        {
            using (PoolCompensation.Begin())
                _lock.Enter();
        }
        Volatile.Write(ref _awaitedSince, 0);
        own.Set();
    }

    /// <summary>False: another thread holds it, or is the next.</summary>
    internal bool TryEnter() => (!IsOverdue || _lock.IsHeldByCurrentThread) && _lock.TryEnter();

    internal void Exit() => _lock.Exit();

    /// <summary>Returns when whoever holds it now has let go.</summary>
    internal void PassThrough() => EnterScope().Dispose();

    private void WaitBehind(ManualResetEventSlim ahead)
    {
        // More threads would only lengthen a queue that moves.
        while (!HeadHasWaited(Stall))
        {
            if (ahead.Wait(Stall))
                return;
        }
        using (PoolCompensation.Begin())
            ahead.Wait();
    }

    private bool HeadHasWaited(TimeSpan time) => Volatile.Read(ref _awaitedSince) is not 0 and var since && Stopwatch.GetElapsedTime(since) >= time;

    /// <summary>Holds it until it is disposed.</summary>
    internal readonly ref struct Scope(FairLock held)
    {
        public void Dispose() => held.Exit();
    }
}
