using AdvoCache.Core;
using AdvoCache.Log;
using AdvoCache.Tests.Core;

namespace AdvoCache.Tests.Log;

public sealed class LockLimitTests
{
    /// <summary>With its bookkeeping such a lock takes 1 KiB.</summary>
    private const int NameBytes = 1024 - 160;

    [Fact]
    public void Each_sheet_gets_half_of_what_the_others_have_left_but_never_less_than_is_assured()
    {
        var (store, run, limit) = (new SheetStore(), new NodeRun(1), new LockLimit(256 * 1024));
        store.Apply(new JoinNode(run, "n1".Utf8(), LingerMs: 0), SessionId.None);

        int[] taken = [.. Enumerable.Range(1, 6).Select(sheet => TakeAllThatIsAdmitted(store, new(run, (ulong)sheet), limit))];

        Assert.Equal([128, 64, 32, 16, 16, 16], taken);
    }

    private static int TakeAllThatIsAdmitted(SheetStore store, SessionId by, LockLimit limit)
    {
        store.Apply(new OpenSheet($"{by.Number}".Utf8(), "hash".Utf8(), Sheet.MaxCapacity), by);
        var sheet = store.SheetsInOrder().Last();
        while (limit.Admits(store, sheet.Number, NextName()))
            Assert.True(store.Apply(new LockKey(NextName(), TtlMs: 1000), by).Succeeded);
        Assert.False(limit.AdmitsAll(store.LockBytes));
        return sheet.Locks.Count;

        byte[] NextName() => $"{sheet.Locks.Count,NameBytes}".Utf8();
    }
}
