namespace AdvoCache.Log;

/// <summary>
/// A reentrant lock that its holder cannot take back while another thread waits. <see cref="Lock"/> allows that for 100 ms, since it saves switches between threads; but a thread that is
/// out of the lock for microseconds only then keeps all others out for as long (docs/adr/0071). Who has to wait does so inside a turnstile, which all later comers have to pass
/// (Downey, The Little Book of Semaphores, on readers and writers without starvation). Invariant: nobody gets ahead of the thread in the turnstile. Among those before it there is no order.
/// </summary>
internal sealed class FairLock
{
    private readonly Lock _lock = new();
    private readonly Lock _turnstile = new();
    private volatile bool _isAwaited;

    /// <summary>Whether a thread waits in the turnstile.</summary>
    internal bool IsAwaited => _isAwaited;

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
            _isAwaited = true;
            _lock.Enter();
            _isAwaited = false;
        }
    }

    /// <summary>False: another thread holds it, or waits for it.</summary>
    internal bool TryEnter() => (!IsAwaited || _lock.IsHeldByCurrentThread) && _lock.TryEnter();

    internal void Exit() => _lock.Exit();

    /// <summary>Holds it until it is disposed.</summary>
    internal readonly ref struct Scope(FairLock held)
    {
        public void Dispose() => held.Exit();
    }
}
