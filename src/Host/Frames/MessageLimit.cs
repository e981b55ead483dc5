using System.Threading.RateLimiting;

namespace AdvoCache.Host.Frames;

/// <summary>
/// How many bytes of messages the clients of a node may have under way together. Whoever begins a large one has room for all of it, or waits in line and is not read from
/// meanwhile: one client for each of a node's connections, each with half a message, would take far more memory than there is.
/// </summary>
internal sealed class MessageLimit(long bytes, TimeProvider time)
{
    /// <summary>Up to this a message is not large.</summary>
    internal const int LittleBytes = 64 * 1024;

    private const int Unit = 1024;

    /// <summary>How long a client waits for room.</summary>
    internal static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly int _allUnits = UnitsOf(bytes);
    private readonly ConcurrencyLimiter _units = new(new() { PermitLimit = UnitsOf(bytes), QueueLimit = int.MaxValue, QueueProcessingOrder = QueueProcessingOrder.OldestFirst });

    /// <summary>What is taken, each message rounded up to whole KiB.</summary>
    internal long TakenBytes => (_allUnits - _units.GetStatistics()!.CurrentAvailablePermits) * Unit;

    /// <summary>Waits for room, until the lease is disposed. Nothing: there was none in time.</summary>
    /// <param name="message">Its bytes, not more than the limit.</param>
    internal async ValueTask<RateLimitLease?> TakeAsync(long message)
    {
        if (TryTake(message) is { } atOnce)
            return atOnce;
        using var limit = new CancellationTokenSource(Patience, time);
        try
        {
            return await _units.AcquireAsync(UnitsOf(message), limit.Token);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>As <see cref="TakeAsync"/>, without waiting.</summary>
    internal RateLimitLease? TryTake(long message) => _units.AttemptAcquire(UnitsOf(message)) is { IsAcquired: true } room ? room : null;

    private static int UnitsOf(long bytes) => (int)Math.Min(int.MaxValue, (bytes / Unit) + 1);
}
