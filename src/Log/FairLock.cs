using System.Diagnostics;

namespace AdvoCache.Log;

/// <summary>
/// A reentrant lock that soon goes to who waits. A running thread may get ahead of a sleeping one, which saves switches between threads. <see cref="Lock"/> allows that for 100 ms, and a thread
/// that is out of the lock for microseconds only keeps all others out for as long (docs/adr/0071). Here those who have to wait pass a turnstile one by one.
/// Invariant: nobody gets ahead of a thread that has been in the turnstile for <see cref="Patience"/>. Among those outside the turnstile there is no order.
/// </summary>
internal sealed class FairLock
{
    /// <summary>With none, threads that hold it briefly would take turns at sleeping.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(1);

    private readonly Lock _lock = new();
    private readonly Lock _turnstile = new();

    /// <summary>When the thread in the turnstile got there, or 0.</summary>
    private long _awaitedSince;

    /// <summary>Whether a thread has waited so long that it is the next.</summary>
    internal bool IsOverdue => Volatile.Read(ref _awaitedSince) is not 0 and var since && Stopwatch.GetElapsedTime(since) >= Patience;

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
        lock (_turnstile)
        {
            Volatile.Write(ref _awaitedSince, Stopwatch.GetTimestamp());
            _lock.Enter();
            Volatile.Write(ref _awaitedSince, 0);
        }
    }

    /// <summary>False: another thread holds it, or is the next.</summary>
    internal bool TryEnter() => (!IsOverdue || _lock.IsHeldByCurrentThread) && _lock.TryEnter();

    internal void Exit() => _lock.Exit();

    /// <summary>Holds it until it is disposed.</summary>
    internal readonly ref struct Scope(FairLock held)
    {
        public void Dispose() => held.Exit();
    }
}
