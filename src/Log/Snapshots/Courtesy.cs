namespace AdvoCache.Log;

/// <summary>
/// Has long work that nobody waits for offer its processor to other threads every so often. Linux would leave it there until its next tick, up to 4 ms, while the threads that
/// clients wait for stand behind it (docs/adr/0058). For one piece of work on one thread.
/// </summary>
/// <param name="time">Measures the work and the yields.</param>
/// <param name="yield">Offers the processor.</param>
internal sealed class Courtesy(TimeProvider time, Action yield)
{
    internal static readonly TimeSpan Every = TimeSpan.FromMicroseconds(100);

    /// <summary>The work takes at most about so much longer for it, however busy the machine is.</summary>
    internal static readonly TimeSpan MostGiven = TimeSpan.FromSeconds(1);

    private long _since = time.GetTimestamp();
    private TimeSpan _given;

    internal Courtesy()
        : this(TimeProvider.System, static () => Thread.Yield())
    {
    }

    /// <summary>To be called between small steps of the work, without locks.</summary>
    internal void GiveWay()
    {
        var now = time.GetTimestamp();
        if (_given >= MostGiven || time.GetElapsedTime(_since, now) < Every)
            return;
        yield();
        _since = time.GetTimestamp();
        _given += time.GetElapsedTime(now, _since);
    }
}
