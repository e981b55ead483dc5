using System.Diagnostics.CodeAnalysis;

namespace AdvoCache.Log;

/// <summary>
/// A thread for one work that lasts as long as the load does. The runtime's pool keeps about one thread for each processor at work, and all that is queued there would wait
/// for such work to end (docs/adr/0070). The thread is started when it is needed and ends when it is idle, so there is nothing to dispose.
/// Invariant: the work is done once for every wake, and never twice at a time.
/// </summary>
/// <param name="name">Of the thread.</param>
/// <param name="work">Must not throw.</param>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore whose wait handle nobody asks for holds nothing.")]
internal sealed class WorkerThread(string name, Action work)
{
    private readonly SemaphoreSlim _wakes = new(0);
    private bool _isAlive;

    /// <summary>With nothing to do for so long the thread ends.</summary>
    internal TimeSpan IdleLimit { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Has the work done. The caller may hold locks.</summary>
    internal void Wake()
    {
        _wakes.Release();
        if (TryBeTheOne())
            new Thread(Run) { IsBackground = true, Name = name }.UnsafeStart();
    }

    private bool TryBeTheOne() => !Interlocked.Exchange(ref _isAlive, true);

    private void Run()
    {
        do
        {
            while (_wakes.Wait(IdleLimit))
                work();
            Interlocked.Exchange(ref _isAlive, false);
            // Whoever woke it before that has counted on this thread.
        }
        while (_wakes.CurrentCount > 0 && TryBeTheOne());
    }
}
