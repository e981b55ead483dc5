namespace AdvoCache.Log;

/// <summary>
/// Offers the processor to other threads on the way of a change: a client or another node on this machine may be waiting for it, and would do nothing meanwhile (docs/adr/0061, 0062).
/// But a thread that computes keeps it for a whole time slice. Invariant: at most one offer in <see cref="OffersPerLoss"/> ends so, after the first few. For one thread at a time.
/// </summary>
/// <param name="time">Measures the yields.</param>
/// <param name="yield">Offers the processor.</param>
public sealed class Yielder(TimeProvider time, Action yield)
{
    /// <summary>Offers are counted, not time: a sheet that changes once a second would otherwise lose every time.</summary>
    internal const int OffersPerLoss = 200;

    /// <summary>A quiet machine has a loss now and then too.</summary>
    internal const int LossesAtOnce = 3;

    /// <summary>A yield that takes longer is a loss.</summary>
    internal static readonly TimeSpan LongYield = TimeSpan.FromMilliseconds(1);

    /// <summary>In offers.</summary>
    private int _debt;

    /// <summary>By the system's clock and scheduler.</summary>
    public Yielder()
        : this(TimeProvider.System, static () => Thread.Yield())
    {
    }

    /// <summary>Yields, unless too many of the last offers were losses.</summary>
    public void Offer()
    {
        _debt = Math.Max(0, _debt - 1);
        if (_debt > (LossesAtOnce - 1) * OffersPerLoss)
            return;
        var before = time.GetTimestamp();
        yield();
        if (time.GetElapsedTime(before) > LongYield)
            _debt += OffersPerLoss;
    }
}
