using AdvoCache.Core;
using AdvoCache.Log;

namespace AdvoCache.Host.Connections;

/// <summary>
/// The contents of sheets that were asked for lately: as long as a sheet does not change, all who open it get the same bytes, encoded once. So a
/// thousand clients that come back together cost one encoding. To be used under the store's gate.
/// </summary>
/// <param name="copyNext">Calls <see cref="LiveEntries.CopyNext"/> under that gate.</param>
/// <param name="time">Tells when to give up what is not wanted.</param>
internal sealed class SheetContents(Func<LiveEntries, bool> copyNext, TimeProvider time)
{
    /// <summary>Nobody asked for it for this long, and it is given up; twice as long at most.</summary>
    internal static readonly TimeSpan KeptFor = TimeSpan.FromSeconds(5);

    /// <summary>Over this, contents are encoded for each who asks, out of one loan. One that is out of date counts as long as somebody reads it (docs/adr/0109).</summary>
    internal const long MaxBytes = 64 * 1024 * 1024;

    /// <summary>Of large sheets. Each is work for the applier at every change, and goes on if its reader has left; so one more is made at once, while the applier waits.</summary>
    internal const int MaxCopiesUnderWay = 4;

    private readonly Dictionary<SheetNumber, Kept> _latest = [];
    private int _copiesUnderWay;
    private long _bytes;

    /// <summary>What the sheet holds now.</summary>
    /// <param name="sheet">Of the store.</param>
    /// <param name="store">As it is now.</param>
    /// <param name="inOrder">Whether the order of use counts as well; who opens a sheet needs its content, and many do at once.</param>
    internal EncodedContent Of(Sheet sheet, SheetStore store, bool inOrder)
    {
        // What has come to its end and is still there is left out, so the content is another then though nothing has changed.
        var isSettled = store.Expiry.NextDue > store.Now;
        if (_latest.TryGetValue(sheet.Number, out var kept))
        {
            kept.IsWanted = true;
            if (isSettled && kept.IsOf(sheet, inOrder) && (kept.Shared ?? Again(kept)) is { } content)
                return content;
            Forget(sheet.Number, kept);
        }
        var source = Unshared(sheet, store);
        if (!isSettled)
            return new(source);
        _latest.Add(sheet.Number, kept = new(sheet, source));
        return ShareIfRoom(kept, source);
    }

    /// <summary>What the sheet holds now, for one reader.</summary>
    /// <param name="sheet">Of the store.</param>
    /// <param name="store">As it is now.</param>
    /// <param name="livesFrom">The moment from which to tell how long each entry lives on; null: that is not asked for.</param>
    internal SheetContent Unshared(Sheet sheet, SheetStore store, Moment? livesFrom = null)
    {
        var entries = new LiveEntries(sheet, store, withEnds: livesFrom is not null);
        while (!entries.IsComplete && Volatile.Read(ref _copiesUnderWay) >= MaxCopiesUnderWay)
            entries.CopyNext();
        return new(entries, entries.IsComplete ? Task.CompletedTask : CompleteAsync(entries), livesFrom);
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

    private async Task CompleteAsync(LiveEntries entries)
    {
        Interlocked.Increment(ref _copiesUnderWay);
        do
            await Task.Yield();
        while (copyNext(entries));
        Interlocked.Decrement(ref _copiesUnderWay);
    }

    private EncodedContent? Again(Kept kept) => kept.Source.Again() is { } source ? ShareIfRoom(kept, source) : null;

    private EncodedContent ShareIfRoom(Kept kept, SheetContent source)
    {
        var bytes = source.Bytes;
        if (Volatile.Read(ref _bytes) + bytes > MaxBytes)
            return new(source);
        Interlocked.Add(ref _bytes, bytes);
        return kept.Shared = new(source, released: () => Interlocked.Add(ref _bytes, -bytes));
    }

    private void Forget(SheetNumber sheet, Kept kept)
    {
        _latest.Remove(sheet);
        kept.Shared?.Release();
    }

    private sealed class Kept(Sheet of, SheetContent source)
    {
        /// <summary>Weak, since no limit counts a sheet that was dropped.</summary>
        private readonly WeakReference<Sheet> _sheet = new(of);
        private readonly LogIndex _lastChange = of.LastChange;
        private readonly long _orderStamp = of.Entries.OrderStamp;

        internal SheetContent Source => source;

        /// <summary>Null: there was no room for it.</summary>
        internal EncodedContent? Shared { get; set; }

        internal bool IsWanted { get; set; } = true;

        /// <summary>A state that replaces this node's has other sheets with the same numbers.</summary>
        internal bool IsOf(Sheet sheet, bool inOrder)
            => _sheet.TryGetTarget(out var known) && known == sheet && _lastChange == sheet.LastChange && (!inOrder || _orderStamp == sheet.Entries.OrderStamp);
    }
}
