using System.Threading.Channels;
using AdvoCache.Core;
using AdvoCache.Log;

namespace AdvoCache.Host.Fanout;

/// <summary>
/// Asks all nodes to slow a sheet's writers while several of its clients here are far behind. To apply a change is far less work than to send it to them all,
/// so a tireless writer would have them cut off as too slow (docs/adr/0100, 0101). Invariant: one client alone slows nobody, and those who do not read not for long.
/// </summary>
internal sealed class Backpressure(TimeProvider time)
{
    /// <summary>A sheet is looked at after so many bytes of changes.</summary>
    internal const int LookEveryBytes = 256 * 1024;

    /// <summary>One client in so many may be far behind without slowing anybody.</summary>
    private const int OneIn = 16;

    /// <summary>A few subscribers slow no larger sheet: its <see cref="WriterPace"/> falls with every client, subscribed or not.</summary>
    private const int FewClients = 64;

    /// <summary>So often it asks.</summary>
    internal static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    /// <summary>When none of them has taken anything for so long, they are not waited for.</summary>
    internal static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>A writer at the slowest pace takes less for <see cref="LookEveryBytes"/>.</summary>
    internal static readonly TimeSpan QuietAfter = TimeSpan.FromSeconds(5);

    private readonly Channel<(SheetFeed Feed, SheetNumber Sheet)> _busy = Channel.CreateUnbounded<(SheetFeed, SheetNumber)>();
    private readonly Dictionary<SheetFeed, Watch> _watched = [];

    /// <summary>For the applier, when a change of so many bytes is in the feed of a sheet with so many clients on all nodes.</summary>
    internal void Told(SheetFeed feed, SheetNumber sheet, int clients, int bytes)
    {
        var maySlow = feed.HasMany || (feed.Subscribers > 1 && clients <= FewClients);
        if (!maySlow || (feed.BytesSinceLook += bytes) < LookEveryBytes)
            return;
        feed.BytesSinceLook = 0;
        _busy.Writer.TryWrite((feed, sheet));
    }

    /// <summary>Until the node stops. It sleeps while no sheet is busy.</summary>
    internal async Task RunAsync(CacheNode node, CancellationToken token)
    {
        while (_watched.Count > 0 || await _busy.Reader.WaitToReadAsync(token))
        {
            // Not awaited: this node may be the last to apply it.
            foreach (var sheet in Look())
                _ = node.SubmitAsync(new SlowWriters(sheet), SessionId.None);
            await Task.Delay(Interval, time, token);
        }
    }

    /// <summary>The sheets whose writers are to be slowed now. For one thread at a time.</summary>
    internal List<SheetNumber> Look()
    {
        var now = time.GetTimestamp();
        while (_busy.Reader.TryRead(out var busy))
        {
            _watched.TryAdd(busy.Feed, new(busy.Sheet) { MovedAt = now });
            _watched[busy.Feed].BusyAt = now;
        }
        List<SheetNumber> toSlow = [];
        foreach (var (feed, watch) in _watched)
        {
            var (behind, pieces) = feed.CountFarBehind();
            if (pieces != watch.Pieces)
                (watch.Pieces, watch.MovedAt) = (pieces, now);
            if (behind <= Math.Max(1, feed.Subscribers / OneIn) || time.GetElapsedTime(watch.BusyAt) >= QuietAfter)
                _watched.Remove(feed);
            else if (time.GetElapsedTime(watch.MovedAt) < Patience)
                toSlow.Add(watch.Sheet);
        }
        return toSlow;
    }

    private sealed class Watch(SheetNumber sheet)
    {
        internal SheetNumber Sheet => sheet;

        internal long BusyAt { get; set; }

        /// <summary>See <see cref="SheetFeed.CountFarBehind"/>; and when that last changed.</summary>
        internal long Pieces { get; set; }
        internal long MovedAt { get; set; }
    }
}
