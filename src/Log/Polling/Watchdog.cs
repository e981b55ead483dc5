namespace AdvoCache.Log;

/// <summary>
/// Gets an event loop out from behind another thread. Linux lets it wait there for milliseconds, while a processor that is idle only for moments does not take it over. So a loop under
/// load keeps putting a timer off; when that runs out, a thread wakes on another processor and moves the loop off its own (docs/adr/0133). Invariant: nothing wakes while the loop keeps its pace.
/// </summary>
internal sealed class Watchdog : IDisposable
{
    private readonly PosixThread _loop = PosixThread.Current();
    private readonly WatchdogPace _pace = new();
    private readonly OneShotTimer _timer;
    private readonly Thread _thread;
    private readonly PosixThread _rescuer;
    private volatile int _loopsProcessor = -1;
    private volatile bool _isDisposed;
    private long _moves;

    private Watchdog(OneShotTimer timer)
    {
        _timer = timer;
        var started = new TaskCompletionSource<PosixThread>();
        _thread = new(() => Run(started)) { IsBackground = true, Name = $"watchdog {Thread.CurrentThread.Name}" };
        _thread.UnsafeStart();
        _rescuer = started.Task.GetAwaiter().GetResult();
    }

    /// <summary>How often it has set about moving the loop. It cannot tell one that waits for its processor from one whose load has just ended.</summary>
    internal long Moves => Volatile.Read(ref _moves);

    /// <summary>For the calling thread, which disposes of it before it ends. Null: there is no other processor, or the system refuses.</summary>
    internal static Watchdog? TryStart() => PosixThread.CanWatchAndMove() && OneShotTimer.TryCreate() is { } timer ? new(timer) : null;

    /// <summary>The loop begins a round. On its thread.</summary>
    /// <param name="now">Since any fixed moment.</param>
    internal void Feed(TimeSpan now)
    {
        if (!_pace.SetsTimer(now))
            return;
        if (PosixThread.CurrentProcessor is var processor && processor != _loopsProcessor)
            _rescuer.KeepOff(_loopsProcessor = processor);
        _timer.Set(WatchdogPace.Limit);
    }

    public void Dispose()
    {
        _isDisposed = true;
        _timer.Set(TimeSpan.FromTicks(1));
        _thread.Join();
        _timer.Dispose();
    }

    private void Run(TaskCompletionSource<PosixThread> started)
    {
        started.SetResult(PosixThread.Current());
        for (_timer.Wait(); !_isDisposed; _timer.Wait())
        {
            if (_loop.IsRunning)
                continue;
            Interlocked.Increment(ref _moves);
            _loop.MoveOff(_loopsProcessor);
        }
    }
}
