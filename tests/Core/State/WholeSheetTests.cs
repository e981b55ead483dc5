using System.Runtime.CompilerServices;
using AdvoCache.Core;
using static AdvoCache.Tests.Core.Scene;

namespace AdvoCache.Tests.Core.State;

/// <summary>What looks at a sheet in the order of its memory finds what a plain walk in the order of use does.</summary>
public sealed class WholeSheetTests
{
    private const int ThreeSteps = LiveEntries.SlotsPerStep * 5 / 2;

    /// <summary>How many keys the sheet has had, and how many are left: full ones, those with gaps, sparse ones.</summary>
    public static TheoryData<int, int> Sheets { get; } = new() { { 0, 0 }, { 1, 0 }, { 1, 1 }, { 257, 257 }, { 3000, 3000 }, { 3000, 1000 }, { 3000, 200 }, { 3000, 0 } };

    [Theory]
    [MemberData(nameof(Sheets))]
    public void Keys_with_a_prefix_are_deleted_hottest_first(int had, int left)
    {
        var scene = Shuffled(had, left);
        foreach (var prefix in new[] { "none", "k256", "k0", "k17", "k2", "" })
            AssertDeletesHottestFirst(scene, prefix);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(200)]
    [InlineData(20_000)]
    public void Keys_are_found_among_records_of_any_length_that_have_moved_or_were_given_up(int longestValue)
    {
        var (scene, random) = (Shuffled(had: 0, left: 0), new Random(longestValue));
        foreach (var prefix in new[] { "17", "3", "", "5", "999", "" })
        {
            for (var sets = 0; sets < 2000; sets++)
                scene.When(Order.Set(sets == 1000 ? "" : $"{random.Next(1000)}", new string('1', random.Next(longestValue))), Ann);
            scene.When(Order.Delete("999"), Ann);
            AssertDeletesHottestFirst(scene, prefix);
        }
    }

    [Theory]
    [InlineData(5)]
    [InlineData(30)]
    [InlineData(70)]
    [InlineData(100)]
    public void Entries_that_are_removed_together_leave_what_they_do_one_by_one(int percent)
    {
        var (together, singly) = (Shuffled(had: 3000, left: 2500).Sheet.Entries, Shuffled(had: 3000, left: 2500).Sheet.Entries);
        var random = new Random(percent);
        int[] slots = [.. Enumerable.Range(0, 3000).Where(slot => together.TryFind(slot, out _) && random.Next(100) < percent)];
        random.Shuffle(slots);

        together.Remove(slots);
        foreach (var slot in slots)
            singly.Remove([slot]);

        Assert.Equal(TakeApart(singly), TakeApart(together));
    }

    [Theory]
    [MemberData(nameof(Sheets))]
    public void Live_entries_are_read_hottest_first_as_they_were(int had, int left)
    {
        var scene = Shuffled(had, left);
        // Half of them have ended and are still there.
        scene.Store.Now = new(5);
        var expected = WalkLive(scene);

        var live = new LiveEntries(scene.Sheet, scene.Store, withEnds: true);
        for (var key = 0; key < had; key++)
            scene.When(Order.Set($"k{key}", "0"), Ann);
        scene.When(Order.DeleteByPrefix(""), Ann);

        Assert.Equal(expected, Read(live));
    }

    [Theory]
    [InlineData("nothing")]
    [InlineData("sets")]
    [InlineData("ends")]
    [InlineData("deletes")]
    [InlineData("a sweep")]
    [InlineData("clearing")]
    [InlineData("shrinking")]
    public void A_large_sheet_may_change_between_the_steps_in_which_its_links_are_copied(string by)
    {
        var (scene, random) = (Shuffled(had: ThreeSteps, left: ThreeSteps * 3 / 4), new Random(1));
        scene.Store.Now = new(2);
        List<(LiveEntries Live, List<(string, string, Moment)> Expected)> readers = [];

        // Each begins a step behind the one before.
        for (var step = 0; step < 4; step++)
        {
            readers.ForEach(static reader => reader.Live.CopyNext());
            if (step < 2)
                readers.Add((new(scene.Sheet, scene.Store, withEnds: true), WalkLive(scene)));
            Change(step);
        }

        Assert.All(readers, static reader => Assert.Equal(reader.Expected, Read(reader.Live)));

        void Change(int step)
        {
            if (by is "ends")
                scene.At(4 + step);
            if (by is "deletes" or "shrinking")
                scene.When(Order.DeleteByPrefix($"k{step + 1}1"), Ann);
            if (by is "a sweep")
                scene.When(Order.DeleteByPrefix($"k{step + 1}"), Ann);
            if (by is "clearing")
                scene.When(Order.DeleteByPrefix(""), Ann);
            if (by is "shrinking")
                scene.When(new ShrinkSheet(scene.Sheet.Number));
            for (var sets = 0; sets < (by is "nothing" ? 0 : ThreeSteps / 2); sets++)
                scene.When(Order.Set($"k{random.Next(2 * ThreeSteps)}", $"{step}"), Ann);
        }
    }

    [Fact]
    public void A_large_sheet_is_not_read_before_the_last_step_and_keeps_nothing_of_it_afterwards()
    {
        var scene = Shuffled(had: ThreeSteps, left: ThreeSteps);
        var live = CopyAndBreakOff();
        GC.Collect();
        Assert.False(live.IsAlive);
        GC.KeepAlive(scene);

        [MethodImpl(MethodImplOptions.NoInlining)]
        WeakReference CopyAndBreakOff()
        {
            var entries = new LiveEntries(scene.Sheet, scene.Store, withEnds: false);
            Assert.True(entries.CopyNext());
            Assert.Throws<InvalidOperationException>(() => entries.Count);
            Assert.False(entries.CopyNext());
            Assert.Equal(ThreeSteps, entries.Count);
            return new(entries);
        }
    }

    [Fact]
    public void A_reader_keeps_little_of_a_sheet_that_once_was_large()
    {
        var scene = Shuffled(had: 3000, left: 3);
        Assert.InRange(new LiveEntries(scene.Sheet, scene.Store, withEnds: false).Bytes, 1, 1000);
    }

    [Fact]
    public void What_a_prefix_took_is_given_back_and_the_keys_between_stay_whole()
    {
        var (scene, value) = (Shuffled(had: 0, left: 0), new string('1', 1000));
        for (var key = 0; key < 3000; key++)
            scene.When(Order.Set(key % 100 == 0 ? $"stays{key}" : $"goes{key}", value + key), Ann);
        scene.When(Order.DeleteByPrefix("goes"), Ann);
        for (var key = 0; key < 3000; key += 100)
            Assert.Equal(value + key, scene.Value($"stays{key}"));
        Assert.InRange(scene.Sheet.Entries.PageBytes, 30_000, 2 * 64 * 1024);
    }

    [Fact]
    public void A_sheet_whose_keys_all_go_at_once_keeps_no_page()
    {
        var scene = Shuffled(had: 3000, left: 2500);
        scene.When(Order.DeleteByPrefix("k"), Ann);
        Assert.Equal((0, 0), (scene.Sheet.Entries.PageBytes, scene.Store.SizeBytes));
        Assert.Empty(scene.At(100).Events);
    }

    private static void AssertDeletesHottestFirst(Scene scene, string prefix)
    {
        var keys = scene.Keys().ToLookup(key => key.StartsWith(prefix, StringComparison.Ordinal));
        int[] free = [.. scene.Sheet.Entries.FreeSlots, .. keys[true].Select(key => scene.Touched(key).Slot)];
        Assert.Equal(keys[true].Count(), scene.When(Order.DeleteByPrefix(prefix), Ann).Reply.Number);
        Assert.Equal(keys[false], scene.Keys());
        Assert.Equal(free, scene.Sheet.Entries.FreeSlots);
    }

    private static List<(string, string, Moment)> WalkLive(Scene scene)
    {
        List<(string, string, Moment)> live = [];
        foreach (var entry in scene.Sheet.Entries.HottestFirst)
        {
            if (entry.ExpiresAt > scene.Store.Now)
                live.Add((entry.Key.Plain(), entry.Value.Plain(), entry.ExpiresAt));
        }
        return live;
    }

    private static List<(string, string, Moment)> Read(LiveEntries live)
    {
        List<(string, string, Moment)> read = [];
        while (live.CopyNext())
        {
            // A sheet that has grown takes a step more.
        }
        for (var cursor = live.Start; cursor.Taken < live.Count;)
        {
            var (content, end) = live.Read(ref cursor);
            read.Add((content.Key.Plain(), content.Value.Plain(), end));
        }
        live.Return();
        return read;
    }

    /// <summary>All that can be seen of them: by key, by use, and by end, with sets in between.</summary>
    private static List<string> TakeApart(LruMap entries)
    {
        List<string> seen = [$"{entries.Count} of {entries.Bytes} bytes", string.Join(' ', entries.FreeSlots)];
        for (var key = 0; key < 3000; key++)
        {
            seen.Add(entries.TryFind($"k{key}".Utf8(), out var found) ? $"{found.Value.Plain()} in {found.Slot}" : "none");
            if (key % 7 == 0)
                entries.EndAt(entries.Put($"k{key}".Utf8(), "0"u8, new(100_000 + key)), new(key % 10));
        }
        foreach (var entry in entries.HottestFirst)
            seen.Add(entry.Key.Plain());
        for (; entries.Count > 0; entries.Remove(entries.FirstToEnd))
            seen.Add(entries.FirstToEnd.Key.Plain());
        return seen;
    }

    /// <summary>Its entries end after 1 to 10 ms.</summary>
    private static Scene Shuffled(int had, int left)
    {
        var scene = With();
        scene.When(Order.Open(Team, capacity: 100_000), Ann);
        var keys = Enumerable.Range(0, had).ToArray();
        foreach (var key in keys)
            scene.When(Order.Set($"k{key}"), Ann);
        new Random(had + left).Shuffle(keys);
        foreach (var key in keys[..left])
            scene.When(Order.Set($"k{key}", $"{key}", ttlMs: 10 - (key % 10)), Ann);
        foreach (var key in keys[left..])
            scene.When(Order.Delete($"k{key}"), Ann);
        return scene;
    }
}
