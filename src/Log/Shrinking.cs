using AdvoCache.Core;

namespace AdvoCache.Log;

/// <summary>Has the leader shrink sheets that have lost most of their entries: no limit counts their free slots (docs/adr/0104).</summary>
internal static class Shrinking
{
    /// <summary>Fewer are not worth a command.</summary>
    internal const int MinFreeSlots = 256;

    /// <summary>A round ends once it moves so many entries, since everybody waits meanwhile. A sheet with more is left until it is sparse.</summary>
    internal const int RoundEntries = 64 * 1024;

    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(1);

    internal static async Task RunAsync(CacheNode node, TimeProvider time, CancellationToken token)
    {
        while (true)
        {
            var round = node.Read(0, static (store, _) => NextRound(store));
            var replies = await Task.WhenAll(round.Select(order => node.SubmitAsync(order, SessionId.None))).WaitAsync(token);
            if (replies is [] or [.., null])
                await Task.Delay(LookEvery, time, token);
        }
    }

    internal static List<ShrinkSheet> NextRound(SheetStore store)
    {
        List<ShrinkSheet> round = [];
        var moved = 0;
        foreach (var sheet in store.Sheets.Where(static sheet => IsWorthIt(sheet.Entries)))
        {
            round.Add(new(sheet.Number));
            moved += Math.Max(sheet.Entries.Count, MinFreeSlots);
            if (moved >= RoundEntries)
                break;
        }
        return round;
    }

    private static bool IsWorthIt(LruMap entries)
        => entries.Count > RoundEntries ? entries.IsSparse : entries.FreeSlots.Count >= Math.Max(entries.Count, MinFreeSlots);
}
