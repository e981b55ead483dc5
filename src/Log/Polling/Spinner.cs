namespace AdvoCache.Log;

/// <summary>
/// Tells a thread that waits for a socket whether to look again or to sleep. Under load the next message comes sooner than a processor that has gone to sleep wakes. But
/// who yields to a thread that computes waits for all of that one's time slice, where a sleeper is woken at once; so after such a loss it sleeps (docs/adr/0054).
/// So it does after a pause, when a message is likely to stay alone (docs/adr/0062), and while messages come too far apart for a spin (docs/adr/0118). For one thread.
/// </summary>
/// <param name="time">Measures the waits and the yields.</param>
/// <param name="yield">Offers the processor to other threads.</param>
internal sealed class Spinner(TimeProvider time, Action yield)
{
    /// <summary>The rest is so many times the loss, which keeps losses a small part of the time.</summary>
    private const int RestPerLoss = 16;

    private static readonly TimeSpan SpinsFor = TimeSpan.FromMicroseconds(50);

    /// <summary>The whole process may have stood still.</summary>
    private static readonly TimeSpan LongestRest = TimeSpan.FromMilliseconds(200);

    /// <summary>A wait spins only if it begins so soon after the last one began. Work counts too: beside that much of it, a waking is little.</summary>
    private static readonly TimeSpan Soon = TimeSpan.FromMicroseconds(400);

    /// <summary>So long from the beginning of one wait to that of the next is a pause.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(5);

    /// <summary>What comes so soon after a pause is taken to belong to the message that ended it.</summary>
    private static readonly TimeSpan AloneFor = TimeSpan.FromMilliseconds(2);

    /// <summary>A yield that takes longer, and is no loss, was another thread's turn. What a lone client's request makes others do takes less.</summary>
    private static readonly TimeSpan Turn = TimeSpan.FromMicroseconds(100);

    /// <summary>Two turns with no more between them say that the processor is shared. One alone may be a timer's.</summary>
    private static readonly TimeSpan TurnsWithin = TimeSpan.FromMilliseconds(1);

    /// <summary>Who has ceased to yield finds it out anew after so long.</summary>
    private static readonly TimeSpan SharedFor = TimeSpan.FromMilliseconds(100);

    private readonly long _start = time.GetTimestamp();
    private Yielder? _offers;
    private TimeSpan _beganAt;
    private TimeSpan _spinsUntil;
    private TimeSpan _aloneUntil;
    private TimeSpan _restsUntil;
    private TimeSpan _nextTurnBy;
    private TimeSpan _sharesUntil;

    internal Spinner()
        : this(TimeProvider.System, static () => Thread.Yield())
    {
    }

    /// <summary>False: it is time to sleep.</summary>
    internal bool Spins => Now is var now && now < _spinsUntil && now >= _restsUntil && now >= _aloneUntil;

    /// <summary>Under load its yields have lately given others their turns. Raft's threads stand back then; an event loop does better to spin on (docs/adr/0125).</summary>
    internal bool SharesProcessor => Now < _sharesUntil;

    private TimeSpan Now => time.GetElapsedTime(_start);

    /// <summary>Another wait begins.</summary>
    internal void Begin()
    {
        var now = Now;
        if (now - _beganAt > Pause)
            _aloneUntil = now + AloneFor;
        _spinsUntil = now - _beganAt <= Soon ? now + SpinsFor : now;
        _beganAt = now;
    }

    /// <summary>Yields once, outside of a wait, unless it rests after a loss or shares its processor. Seldom after several losses: a rest may be over before the next message comes (docs/adr/0126).</summary>
    internal void GiveWay() => (_offers ??= new(time, YieldIfFree)).Offer();

    /// <summary>Between two looks.</summary>
    internal void Yield()
    {
        var before = Now;
        yield();
        var now = Now;
        var away = now - before;
        if (away > Yielder.LongYield)
        {
            _restsUntil = now + TimeSpan.FromTicks(Math.Min(away.Ticks * RestPerLoss, LongestRest.Ticks));
        }
        else if (away > Turn && before >= _aloneUntil)
        {
            if (before < _nextTurnBy)
                _sharesUntil = now + SharedFor;
            _nextTurnBy = now + TurnsWithin;
        }
    }

    private void YieldIfFree()
    {
        if (Now >= _restsUntil && !SharesProcessor)
            Yield();
    }
}
