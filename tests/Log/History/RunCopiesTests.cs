using AdvoCache.Core;
using AdvoCache.Log;
using AdvoCache.Tests.Core;

namespace AdvoCache.Tests.Log.History;

/// <summary>Histories that are many runs long.</summary>
public sealed class RunCopiesTests
{
    [Theory]
    [InlineData(2_000, 1_000)]
    [InlineData(20, 100_000)]
    public void Clients_that_come_back_together_share_the_copy(int changes, int valueBytes)
    {
        var scene = new HistoryScene(maxChanges: 2 * changes, maxBytes: long.MaxValue / 4);
        var indexes = Enumerable.Range(0, changes).Select(_ => scene.Set("s", "k", new('1', valueBytes))).ToList();
        Assert.True(scene.History.TryCollect(scene.Sheet("s"), indexes[1], out var first));
        scene.Set("s", "k");

        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.True(scene.History.TryCollect(scene.Sheet("s"), indexes[0], out var second));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 3 * ChangeRun.FullBytes);
        Assert.Equal((changes - 2, changes), (first.Count(), second.Count()));
    }

    [Fact]
    public void Of_the_newest_run_only_what_is_missed_is_copied_and_once()
    {
        const int ValueBytes = 10_000;
        var scene = new HistoryScene();
        var indexes = Enumerable.Range(0, 5).Select(_ => scene.Set("s", "k", new('1', ValueBytes))).ToList();
        List<MissedChanges> told = [];

        Assert.Equal(2, CopiedFor(indexes[2]));
        Assert.Equal(0, CopiedFor(indexes[3]));
        scene.Set("s", "k", new('2', ValueBytes));
        Assert.Equal(1, CopiedFor(indexes[2]));
        Assert.Equal([2, 1, 3], told.Select(static missed => missed.Count()));

        long CopiedFor(LogIndex since)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            Assert.True(scene.History.TryCollect(scene.Sheet("s"), since, out var missed));
            told.Add(missed);
            return (GC.GetAllocatedBytesForCurrentThread() - before) / ValueBytes;
        }
    }

    [Fact]
    public void After_a_restart_a_slot_does_not_stand_for_what_was_copied_from_it_before()
    {
        var scene = new HistoryScene();
        var first = scene.Set("s", "k", new('1', ChangeRun.FullBytes));
        Assert.True(scene.History.TryCollect(scene.Sheet("s"), LogIndex.None, out var before));
        scene.History.Restart(scene.Store);
        var second = scene.Set("s", "k", new('2', ChangeRun.FullBytes));
        Assert.True(scene.History.TryCollect(scene.Sheet("s"), first, out var after));
        Assert.Equal((first, second), (before.Single().Index, after.Single().Index));
    }

    [Theory]
    [InlineData(3, 10_000_000)]
    [InlineData(40, 10_000_000)]
    [InlineData(1_000, 50_000)]
    [InlineData(1_000, 500_000)]
    public void Each_has_exactly_what_it_missed_whatever_is_forgotten_before_or_after(int maxChanges, int maxBytes)
    {
        var scene = new HistoryScene(maxChanges, maxBytes);
        var random = new Random(maxChanges);
        var all = new List<(LogIndex Index, string Value)>();
        var told = new List<(MissedChanges Missed, Range Wanted)>();
        for (var step = 0; step < 300; step++)
        {
            var value = $"{step}".PadRight(random.Next(step % 20 == 0 ? 100_000 : 15_000));
            all.Add((scene.Set("s", "k", value), value));
            scene.Set("other", "k", value);
            for (var heard = all.Count; heard > 0 && scene.History.TryCollect(scene.Sheet("s"), all[heard - 1].Index, out var missed); heard -= random.Next(1, 9))
                told.Add((missed, heard..all.Count));
        }

        Assert.Contains(told, static one => one.Missed.Count() > 2);
        foreach (var (missed, wanted) in told)
        {
            Assert.Equal(all[wanted], missed.Select(static change => (change.Index, change.Content.Value.Plain())));
            Assert.Equal(missed.Sum(static change => change.Bytes), missed.Bytes);
        }
    }
}
