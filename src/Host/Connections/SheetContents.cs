using AdvoCache.Core;
using AdvoCache.Log;

namespace AdvoCache.Host.Connections;

/// <summary>
/// The contents of sheets that were asked for lately: as long as a sheet does not change, all who open it get the same bytes, encoded once. So a
/// thousand clients that come back together cost one encoding. To be used under the store's gate.
/// </summary>
internal sealed class SheetContents(TimeProvider time)
{
    /// <summary>Nobody asked for it for this long, and it is given up; twice as long at most.</summary>
    internal static readonly TimeSpan KeptFor = TimeSpan.FromSeconds(5);

    /// <summary>Over this, contents are encoded for each who asks.</summary>
    private const long MaxBytes = 64 * 1024 * 1024;

    private readonly Dictionary<Sheet, Kept> _latest = new(ReferenceEqualityComparer.Instance);
    private long _bytes;

    /// <summary>What the sheet holds now.</summary>
    /// <param name="sheet">Of the store.</param>
    /// <param name="store">As it is now.</param>
    /// <param name="inOrder">Whether the order of use counts as well; who opens a sheet needs its content, and many do at once.</param>
    internal EncodedContent Of(Sheet sheet, SheetStore store, bool inOrder)
    {
        // What has come to its end and is still there is left out, so the content is another then though nothing has changed.
        var isSettled = store.Expiry.NextDue > store.Now;
        if (_latest.TryGetValue(sheet, out var kept))
        {
            if (isSettled && kept.LastChange == sheet.LastChange && (!inOrder || kept.OrderStamp == sheet.Entries.OrderStamp))
            {
                kept.IsWanted = true;
                return kept.Content;
            }
            Forget(sheet, kept);
        }
        var source = new SheetContent(sheet, store);
        var isKept = isSettled && _bytes + source.Bytes <= MaxBytes;
        var content = new EncodedContent(source, isKept);
        if (isKept)
        {
            _latest.Add(sheet, new(content, sheet.LastChange, sheet.Entries.OrderStamp));
            _bytes += content.Bytes;
        }
        return content;
    }

    /// <summary>Gives up, until it is cancelled, what nobody asks for any more.</summary>
    internal async Task RunAsync(CacheNode node, CancellationToken token)
    {
        using var timer = new PeriodicTimer(KeptFor, time);
        while (await timer.WaitForNextTickAsync(token))
            node.Read(this, static (_, contents) => contents.ForgetUnwanted());
    }

    /// <summary>Gives up what was not asked for since the last call; answers how many are left.</summary>
    internal int ForgetUnwanted()
    {
        foreach (var (sheet, kept) in _latest)
        {
            if (!kept.IsWanted)
                Forget(sheet, kept);
            kept.IsWanted = false;
        }
        return _latest.Count;
    }

    private void Forget(Sheet sheet, Kept kept)
    {
        _latest.Remove(sheet);
        _bytes -= kept.Content.Bytes;
    }

    private sealed class Kept(EncodedContent content, LogIndex lastChange, long orderStamp)
    {
        internal EncodedContent Content => content;

        internal LogIndex LastChange => lastChange;

        internal long OrderStamp => orderStamp;

        internal bool IsWanted { get; set; } = true;
    }
}
