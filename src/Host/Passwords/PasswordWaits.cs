using AdvoCache.Core;

namespace AdvoCache.Host.Passwords;

/// <summary>
/// Gives lingering sheets back the time in which right passwords waited for bcrypt here. After a restart of all nodes that may be minutes, and the sheets of those
/// whose turn comes late would be gone (docs/adr/0135). Invariant: no moment counts twice, however many waited in it.
/// </summary>
/// <param name="linger">How long a sheet waits for a client that vanished.</param>
/// <param name="time">Its timestamps are those of <see cref="Began"/>.</param>
/// <param name="submit">Is called with no lock held.</param>
internal sealed class PasswordWaits(TimeSpan linger, TimeProvider time, Action<ProlongLingering> submit)
{
    /// <summary>The command looks at every sheet, so it is ordered for no less than this part of the linger.</summary>
    private const int Steps = 10;

    private readonly Lock _gate = new();
    private long _countedUntil = time.GetTimestamp();
    private TimeSpan _total;
    private TimeSpan _given;

    /// <summary>How long at least one right password has waited, since the start.</summary>
    internal TimeSpan Total
    {
        get
        {
            lock (_gate)
                return _total;
        }
    }

    internal long Began() => time.GetTimestamp();

    /// <summary>To be called in the order of the queue, as all time before counts as done with. Only for a password that was right: a stranger must not keep sheets.</summary>
    internal void Ended(long began)
    {
        TimeSpan owed;
        lock (_gate)
        {
            var now = time.GetTimestamp();
            _total += time.GetElapsedTime(Math.Max(began, _countedUntil), now);
            _countedUntil = now;
            owed = _total - _given;
            if (linger == TimeSpan.Zero || owed < linger / Steps)
                return;
            _given = _total;
        }
        submit(new((long)owed.TotalMilliseconds, (long)linger.TotalMilliseconds));
    }
}
