namespace AdvoCache.Host.Fanout;

/// <summary>
/// How fast the clients of this node may write to one sheet: freely, unless a node's <see cref="Backpressure"/> has just asked otherwise.
/// Invariant: however slow its readers are, its writers here keep <see cref="SentBytesPerSecond"/> together.
/// </summary>
internal sealed class WriterPace(TimeProvider time)
{
    /// <summary>A writer asks after so many bytes of requests.</summary>
    internal const int StepBytes = 64 * 1024;

    /// <summary>What is written, times the sheet's clients. About a quarter of what one thread can send.</summary>
    private const double SentBytesPerSecond = 250e6;

    /// <summary>A request to slow down holds until a few more should have come.</summary>
    internal static readonly TimeSpan SlowFor = 4 * Backpressure.Interval;

    /// <summary>A client that is sent away meanwhile has a second for its answers.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private int _clients;
    private long _slowedAt;
    private TimeSpan _pause;
    private long _pausedAt;

    /// <param name="clients">Of the sheet, on all nodes.</param>
    internal void Slow(int clients)
    {
        lock (_gate)
            (_clients, _slowedAt) = (clients, time.GetTimestamp());
    }

    /// <summary>For how long a client that has written so much within that time is not to be read from. The pauses of several follow each other.</summary>
    internal TimeSpan PauseAfter(int bytes, TimeSpan within)
    {
        lock (_gate)
        {
            // Who takes so long over a step is not the cause.
            if (within > 4 * LongestPause || time.GetElapsedTime(_slowedAt) >= SlowFor)
                return TimeSpan.Zero;
            var left = Math.Max(0, (_pause - time.GetElapsedTime(_pausedAt)).TotalSeconds);
            _pausedAt = time.GetTimestamp();
            return _pause = TimeSpan.FromSeconds(Math.Min(LongestPause.TotalSeconds, left + ((double)bytes * _clients / SentBytesPerSecond)));
        }
    }
}
