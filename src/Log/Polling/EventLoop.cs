using System.Diagnostics;
using System.Net.Sockets;

namespace AdvoCache.Log;

/// <summary>
/// One thread that serves many sockets in rounds: all that are ready, then what those have left for later, then who takes turns. So the requests of a round go into one entry, and its
/// answers are written, without another thread being woken (docs/adr/0053). Invariant: it does not sleep while something is left for later.
/// </summary>
internal sealed class EventLoop : IDisposable
{
    /// <summary>A loop that was disposed notices it after this at the latest.</summary>
    private static readonly TimeSpan LongestSleep = TimeSpan.FromSeconds(1);

    /// <summary>A round that takes longer is interrupted for what would follow it.</summary>
    internal static readonly TimeSpan TurnsEvery = TimeSpan.FromMicroseconds(1500);

    [ThreadStatic]
    private static EventLoop? _current;

    private readonly Lock _gate = new();
    private readonly Epoll _epoll = new();
    private readonly Spinner _spinner = new();
    private readonly GroupReceive _group = new();
    private readonly Queue<(Action<object> Work, object State)> _later = new();
    private readonly List<Action> _putOff = [];
    private volatile IWatcher?[] _byDescriptor = [];
    private volatile ITurnTaker[] _turnTakers = [];
    private volatile IWatcher[] _preferred = [];
    private volatile Watchdog? _watchdog;
    private volatile bool _isDisposed;
    private long _busyTicks;

    /// <summary>Of what was left for later, how much follows in a row behind what is being done.</summary>
    private int _following;

    internal EventLoop(string name, TimeProvider time) => new Thread(() => Run(time)) { IsBackground = true, Name = name }.UnsafeStart();

    /// <summary>The one whose thread calls, if any.</summary>
    internal static EventLoop? Current => _current;

    /// <summary>Whether the calling thread is a loop's.</summary>
    internal static bool IsCurrent => _current is not null;

    /// <summary>What all its rounds have taken.</summary>
    internal TimeSpan Busy => Stopwatch.GetElapsedTime(0, Volatile.Read(ref _busyTicks));

    /// <inheritdoc cref="Watchdog.Moves"/>
    internal long Moves => _watchdog?.Moves ?? 0;

    /// <summary>Has short work done soon, outside of the caller's locks: behind the round if the caller is a loop, and otherwise by the pool.</summary>
    internal static void Later(Action<object> work, object state)
    {
        if (_current is { } loop)
            loop._later.Enqueue((work, state));
        else
            ThreadPool.UnsafeQueueUserWorkItem(work, state, preferLocal: false);
    }

    /// <summary>See <see cref="EventLoops.TryPutOff"/>. On the loop's thread.</summary>
    internal bool TryPutOff(Action work)
    {
        if (_following == 0)
            return false;
        if (!_putOff.Contains(work))
            _putOff.Add(work);
        return true;
    }

    /// <summary>Watches a socket until it is closed; <see cref="Forget"/> is to follow then, with the descriptor that this gives.</summary>
    /// <exception cref="IOException">The system watches no more.</exception>
    /// <exception cref="ObjectDisposedException">The socket is closed, or the loop has ended.</exception>
    internal int Watch(Socket socket, Readiness interest, IWatcher watcher)
    {
        var descriptor = (int)socket.SafeHandle.DangerousGetHandle();
        lock (_gate)
        {
            // Its descriptor may be another's by now.
            ObjectDisposedException.ThrowIf(socket.SafeHandle.IsClosed, socket);
            if (descriptor >= _byDescriptor.Length)
                _byDescriptor = [.. _byDescriptor, .. new IWatcher?[descriptor + 1]];
            _byDescriptor[descriptor] = watcher;
            if (watcher is ITurnTaker taker)
                _turnTakers = [.. _turnTakers, taker];
        }
        try
        {
            _epoll.Watch(socket.SafeHandle, interest);
            return descriptor;
        }
        catch
        {
            Forget(descriptor, watcher);
            throw;
        }
    }

    /// <summary>Within a long round the watcher is told that its socket is ready, whether it is or not; until it is forgotten.</summary>
    internal void Prefer(int descriptor, IWatcher watcher)
    {
        lock (_gate)
        {
            if (_byDescriptor[descriptor] == watcher)
                _preferred = [.. _preferred, watcher];
        }
    }

    internal void Forget(int descriptor, IWatcher watcher)
    {
        lock (_gate)
        {
            if (_byDescriptor[descriptor] == watcher)
                _byDescriptor[descriptor] = null;
            if (watcher is ITurnTaker taker)
                _turnTakers = [.. _turnTakers.Except([taker])];
            if (_preferred.Contains(watcher))
                _preferred = [.. _preferred.Except([watcher])];
        }
    }

    public void Dispose() => _isDisposed = true;

    private void Run(TimeProvider time)
    {
        _current = this;
        using (_group)
        using (_epoll)
        using (_watchdog = Watchdog.TryStart())
        {
            for (var maySleep = LongestSleep; !_isDisposed;)
            {
                var events = Wait(maySleep);
                var began = Stopwatch.GetTimestamp();
                _watchdog?.Feed(time.GetElapsedTime(0));
                maySleep = Serve(events, began);
                Volatile.Write(ref _busyTicks, _busyTicks + Stopwatch.GetTimestamp() - began);
            }
        }
    }

    private int Wait(TimeSpan limit)
    {
        for (_spinner.Begin(); limit > TimeSpan.Zero && _spinner.Spins; _spinner.Yield())
        {
            if (_epoll.Wait(TimeSpan.Zero) is > 0 and var events)
                return events;
        }
        return _epoll.Wait(limit);
    }

    /// <summary>One round. Answers how long the loop may sleep behind it.</summary>
    private TimeSpan Serve(int events, long began)
    {
        for (var number = 0; number < events; number++)
        {
            if (number % GroupReceive.MaxReads == 0)
                ReceiveTogether(number, Math.Min(events, number + GroupReceive.MaxReads));
            var (descriptor, readiness) = _epoll[number];
            _byDescriptor[descriptor]?.Ready(readiness);
            if (Stopwatch.GetElapsedTime(began) < TurnsEvery)
                continue;
            GiveTurns(mayBeReady: true);
            began = Stopwatch.GetTimestamp();
        }
        return GiveTurns(mayBeReady: events == Epoll.MaxEvents);
    }

    /// <summary>
    /// Only for streams that this round goes on to tell: a filled read waits for that, and takes its bytes for all there were. Not for sockets that have ended: an error is told
    /// once, and a group does not pass it on. So a reset that comes just now may be read as the end of the connection.
    /// </summary>
    private void ReceiveTogether(int first, int end)
    {
        if (end - first < GroupReceive.MinReads)
            return;
        for (var number = first; number < end; number++)
        {
            var (descriptor, readiness) = _epoll[number];
            if ((readiness & ~Readiness.Writable) == Readiness.Readable && _byDescriptor[descriptor] is LoopStream stream)
                _group.Add(stream);
        }
        _group.Fill();
    }

    private TimeSpan GiveTurns(bool mayBeReady)
    {
        if (mayBeReady)
        {
            foreach (var watcher in _preferred)
                watcher.Ready(Readiness.Readable | Readiness.Writable);
        }
        DoWhatWasLeft();
        foreach (var taker in _turnTakers)
            taker.TakeTurn(mayBeReady);
        var maySleep = LongestSleep;
        foreach (var taker in _turnTakers)
        {
            if (taker.EndTurn() is var limit && limit < maySleep)
                maySleep = limit;
        }
        DoWhatWasLeft();
        return _later.Count > 0 ? TimeSpan.Zero : maySleep;
    }

    /// <summary>Not what that leaves for later itself: it might never end. What takes long is interrupted for the sockets.</summary>
    private void DoWhatWasLeft()
    {
        var began = Stopwatch.GetTimestamp();
        for (_following = _later.Count; _following > 0;)
        {
            var (work, state) = _later.Dequeue();
            _following--;
            work(state);
            if (Stopwatch.GetElapsedTime(began) >= TurnsEvery)
                _following = 0;
        }
        foreach (var work in _putOff)
            work();
        _putOff.Clear();
    }
}
