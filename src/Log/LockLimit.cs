using AdvoCache.Core;

namespace AdvoCache.Log;

/// <summary>
/// Bounds the memory of locks, which cannot be evicted: a sheet gets new ones while its own take less than is still free, so one that leaks them leaves half to the others
/// (dynamic thresholds: Choudhury and Hahne, 1998). Each node judges what its own clients ask, before the log (docs/adr/0106).
/// </summary>
/// <param name="MaxBytes">For the locks of all sheets, see <see cref="SheetStore.LockBytes"/>.</param>
internal readonly record struct LockLimit(long MaxBytes)
{
    /// <summary>What a sheet may have whatever the others do.</summary>
    internal const int AssuredBytes = 16 * 1024;

    /// <summary>Whether every sheet has room while all locks take so much.</summary>
    internal bool AdmitsAll(long lockBytes) => lockBytes < MaxBytes / 2;

    /// <summary>Refreshing a lock that is held, or waiting for it, needs no room. A sheet that is gone is for the log to refuse.</summary>
    internal bool Admits(SheetStore store, SheetNumber number, ReadOnlySpan<byte> key)
        => !store.TryFindSheet(number, out var sheet)
            || sheet.Locks.SizeBytes < Math.Max(AssuredBytes, MaxBytes - store.LockBytes)
            || sheet.Locks.TryFind(key, out _);
}
