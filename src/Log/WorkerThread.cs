using System.Diagnostics.CodeAnalysis;

namespace AdvoCache.Log;

/// <summary>
/// A thread for one work that lasts as long as the load does. The runtime's pool keeps about one thread for each processor at work, and all that is queued there would wait
/// for such work to end (docs/adr/0070). The thread is there from the start, so that a system which has none left says so then, and no wake can fail.
/// Invariant: until it is stopped the work is done once for every wake, and never twice at a time.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore whose wait handle nobody asks for holds nothing.")]
internal sealed class WorkerThread
{
    private readonly SemaphoreSlim _wakes = new(0);
    private volatile bool _isStopped;

    /// <param name="name">Of the thread.</param>
    /// <param name="work">Must not throw.</param>
    internal WorkerThread(string name, Action work) => new Thread(() => Run(work)) { IsBackground = true, Name = name }.UnsafeStart();

    /// <summary>Has the work done. The caller may hold locks.</summary>
    internal void Wake() => _wakes.Release();

    /// <summary>Ends the thread behind the work under way, and does not wait for that. The caller may hold locks.</summary>
    internal void Stop()
    {
        _isStopped = true;
        Wake();
    }

    private void Run(Action work)
    {
        for (_wakes.Wait(); !_isStopped; _wakes.Wait())
            work();
    }
}
