using AdvoCache.Host.Connections;
using AdvoCache.Log;

namespace AdvoCache.Host.Fanout;

/// <summary>
/// Sheets whose changes wait to be told, and when they go out: at once after a pause, and else once in three milliseconds, so that a busy sheet
/// costs each of its clients a write for many changes instead of one for each. Replies do not wait for this, and take along what does.
/// </summary>
internal sealed class DeliveryLane : IDisposable
{
    /// <summary>A change is told at most about so much later than it could be.</summary>
    internal static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(3);

    /// <summary>To so few clients the applier writes itself after a pause: another thread would take longer to wake, and costs as much as several.</summary>
    internal const int MostHere = 64;

    /// <summary>Before each so many of those, about 0.1 ms, it offers its processor to other threads.</summary>
    private const int YieldsEvery = 8;

    private readonly Lock _gate = new();
    private readonly TimeProvider _time;
    private readonly OutboxWriters _writers;
    private readonly bool _crowded;
    private readonly ITimer _timer;
    private List<SheetFeed> _due = [];
    private List<SheetFeed> _delivering = [];
    private readonly WriteGroup _here = new(YieldsEvery, new Yielder().Offer);
    private long _lastAt;
    private bool _waits;

    /// <param name="time">For the pauses.</param>
    /// <param name="writers">Of all outboxes.</param>
    /// <param name="crowded">Whether its sheets are.</param>
    internal DeliveryLane(TimeProvider time, OutboxWriters writers, bool crowded)
    {
        _time = time;
        _writers = writers;
        _crowded = crowded;
        _timer = time.CreateTimer(static lane => ((DeliveryLane)lane!).AfterPause(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>A feed that waits in another lane stays there.</summary>
    internal void Add(SheetFeed feed)
    {
        // Not gone yet, so it goes after this.
        if (feed.DeliveryIsDue)
            return;
        lock (_gate)
        {
            if (feed.DeliveryIsDue)
                return;
            feed.DeliveryIsDue = true;
            _due.Add(feed);
        }
    }

    /// <summary>Delivers what was added, now or after the pause.</summary>
    internal void Go()
    {
        lock (_gate)
        {
            if (_due.Count == 0 || _waits)
                return;
            if (_time.GetElapsedTime(_lastAt) < Pause)
            {
                _waits = true;
                _timer.Change(Pause, Timeout.InfiniteTimeSpan);
                return;
            }
            TakeDue();
        }
        Deliver(directly: _delivering.Sum(static feed => feed.Subscribers) <= MostHere);
    }

    public void Dispose() => _timer.Dispose();

    private void AfterPause()
    {
        lock (_gate)
        {
            // While the sheets are busy there is always another pause.
            _waits = _due.Count > 0;
            if (!_waits)
                return;
            TakeDue();
        }
        var writesHere = _writers.TryJoin();
        Deliver(directly: false);
        if (writesHere)
            _writers.WriteHere(_crowded);
        _timer.Change(Pause, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Under the gate. What is told to a sheet from now on makes it due again.</summary>
    private void TakeDue()
    {
        _lastAt = _time.GetTimestamp();
        foreach (var feed in _due)
            feed.DeliveryIsDue = false;
        (_due, _delivering) = (_delivering, _due);
    }

    /// <summary>Outside of the gate, where the applier would wait for it. Either the applier delivers or, while that waits for the timer, the timer's thread.</summary>
    /// <param name="directly">To the clients, instead of having their outboxes written by whoever does that.</param>
    private void Deliver(bool directly)
    {
        foreach (var feed in _delivering)
            feed.Deliver(directly ? _here : null);
        _delivering.Clear();
        _here.Write();
    }
}
