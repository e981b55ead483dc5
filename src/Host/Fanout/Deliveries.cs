using AdvoCache.Host.Connections;

namespace AdvoCache.Host.Fanout;

/// <summary>
/// Has the changes in the feeds sent. Sheets with a crowd of clients have a lane of their own: a round of them takes long, and the others do not wait for it (docs/adr/0110).
/// For the applier.
/// </summary>
internal sealed class Deliveries(TimeProvider time, OutboxWriters writers) : IDisposable
{
    private readonly DeliveryLane _small = new(time, writers, crowded: false);
    private readonly DeliveryLane _crowded = new(time, writers, crowded: true);

    /// <summary>To be called when the change is in the feed.</summary>
    internal void Add(SheetFeed feed) => (feed.IsCrowded ? _crowded : _small).Add(feed);

    /// <summary>To be called when an entry is applied to its end.</summary>
    internal void Go()
    {
        _small.Go();
        _crowded.Go();
    }

    public void Dispose()
    {
        _small.Dispose();
        _crowded.Dispose();
    }
}
