using AdvoCache.Core;
using AdvoCache.Tests.Core.Drawing;
using FsCheck.Xunit;

namespace AdvoCache.Tests.Core.State;

/// <summary>The map against a list that does everything the slow way.</summary>
[Properties(Arbitrary = [typeof(Rolls)], EndSize = 300)]
public sealed class LruMapTests
{
    [Property]
    public void The_map_equals_a_dumb_list(Rolls rolls)
    {
        var map = NewMap();
        var list = new DumbLru();
        for (var place = 0; place < rolls.Count; place++)
        {
            Step(rolls.At(place), new(place + 1), ref map, list);
            AssertEqual(list, map);
        }
    }

    [Fact]
    public void Thousands_of_keys_are_found_and_end_in_order()
    {
        const int Keys = 5_000;
        var map = NewMap();
        for (var number = 0; number < Keys; number++)
            map.EndAt(map.Put($"k{number}".Utf8(), $"{number}".Utf8(), new(number + 1)), new(number * 7919 % Keys));
        for (var number = 0; number < Keys; number += 3)
            map.Remove(Found(map, $"k{number}"));

        var ends = new List<long>();
        for (; map.FirstEnd.At != Moment.Never; map.Remove(map.FirstToEnd))
        {
            Assert.Equal(map.FirstToEnd.Value.Plain(), Found(map, map.FirstToEnd.Key.Plain()).Value.Plain());
            ends.Add(map.FirstEnd.At.Milliseconds);
        }
        Assert.Equal(Enumerable.Range(0, Keys).Where(number => number % 3 != 0).Select(number => (long)(number * 7919 % Keys)).Order(), ends);
        Assert.Equal((0, 0L), (map.Count, map.Bytes));
    }

    [Fact]
    public void The_longest_value_counts_until_the_map_is_restored_without_it()
    {
        var map = NewMap();
        var longest = map.LongestValue;

        map.Put("a long key"u8, "12345"u8, new(1));
        map.Put("a long key"u8, "12"u8, new(2));
        map.Shrink();

        Assert.Same(longest, map.LongestValue);
        Assert.Equal((5, 2), (longest.Value, Restored(map).LongestValue.Value));
    }

    [Fact]
    public void A_value_of_the_same_length_takes_no_memory()
    {
        var map = NewMap();
        var (key, values) = ("k".Utf8(), new[] { "1234".Utf8(), "4321".Utf8() });
        map.Put(key, values[0], new(1));
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var version = 2; version < 1000; version++)
            map.Put(key, values[version % 2], new(version));
        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
        Assert.Equal("4321", Found(map, "k").Value.Plain());
    }

    [Theory]
    [InlineData(1_000)]
    [InlineData(10_000)]
    [InlineData(100_000)]
    public void A_short_value_does_not_keep_the_memory_of_a_long_one(int length)
    {
        var map = NewMap();
        map.Put("k".Utf8(), new byte[length], new(1));
        map.Put("k".Utf8(), "1".Utf8(), new(2));
        Assert.InRange(map.PageBytes, 1, 256);
    }

    [Theory]
    [InlineData(3_640)]
    [InlineData(5_000)]
    [InlineData(6_500)]
    public void Shortened_values_in_thinned_pages_take_little_more_than_twice_what_they_count_for(int length)
    {
        const int Keys = 1_000;
        var map = NewMap();
        for (var number = 0; number < 2 * Keys; number++)
            map.Put($"k{number % Keys}".Utf8(), new byte[number < Keys ? 7_270 : length], new(number + 1));
        foreach (var number in Enumerable.Range(0, Keys).Where(static number => number % 8 < 3))
            map.Remove(Found(map, $"k{number}"));
        Assert.InRange(map.PageBytes, 0, map.SizeBytes * 9 / 4);
    }

    [Theory]
    [InlineData(1, 40)]
    [InlineData(1_000, 500)]
    [InlineData(100, 30_000)]
    public void Pages_hold_little_beside_what_is_in_them(int keys, int maxLength)
    {
        var map = NewMap();
        var random = new Random(keys);
        for (var version = 1; version < 30_000; version++)
        {
            var key = $"k{random.Next(keys)}";
            if (random.Next(4) == 0 && map.TryFind(key.Utf8(), out var entry))
                map.Remove(entry);
            else
                map.Put(key.Utf8(), new byte[random.Next(maxLength)], new(version));
            if (version % 7 == 0)
                map.Lend(new(version));
            // Half of a page may be given up, and the current one may be empty.
            Assert.InRange(map.PageBytes, 0, 512 + (3 * (map.Bytes + (20 * map.Count))));
        }
        foreach (var entry in map.HottestFirst)
            map.Remove(entry);
        Assert.InRange(map.PageBytes, 0, 128 * 1024);
    }

    [Property]
    public void What_was_lent_stays_as_it_was_while_pages_are_emptied(Rolls rolls)
    {
        var map = NewMap();
        var lent = new List<(KeyAndValue Content, string Key, string Value)>();
        for (var place = 0; place < rolls.Count; place++)
        {
            var random = rolls.At(place);
            var key = $"k{random.Next(12)}";
            if (random.Next(4) == 0 && map.TryFind(key.Utf8(), out var entry))
                map.Remove(entry);
            else
                map.Put(key.Utf8(), new string((char)('a' + (place % 26)), random.Next(100)).Utf8(), new(place + 1));
            if (random.Next(10) != 0)
                continue;
            map.Lend(new(place + 1));
            foreach (var left in map.HottestFirst)
                lent.Add((left.Content, left.Key.Plain(), left.Value.Plain()));
        }
        Assert.All(lent, static entry => Assert.Equal((entry.Key, entry.Value), (entry.Content.Key.Plain(), entry.Content.Value.Plain())));
    }

    [Fact]
    public void What_was_returned_takes_no_memory_again()
    {
        var map = NewMap();
        var (key, value) = ("k".Utf8(), new byte[1000]); // a page of its own
        map.Put(key, value, new(1));
        var loan = map.Lend(new(1));
        Assert.NotEqual(0, AllocatedBySetting(2));
        map.Lend(new(2)).Return();
        loan.Return();
        Assert.Equal(0, AllocatedBySetting(3));

        map.Lend(new(3)).Return();
        Assert.Equal(0, AllocatedBySetting(4));

        long AllocatedBySetting(int version)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            for (var set = 0; set < 100; set++)
                map.Put(key, value, new(version));
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    /// <summary>The first borrower is still reading when the second has returned.</summary>
    [Fact]
    public void What_was_lent_twice_and_returned_once_stays_as_it_was()
    {
        var map = NewMap();
        map.Put("k".Utf8(), "old".Utf8(), new(1));
        map.Lend(new(1));
        var lent = Found(map, "k").Content;
        map.Lend(new(1)).Return();
        map.Put("k".Utf8(), "new".Utf8(), new(2));
        Assert.Equal("old", lent.Value.Plain());
    }

    [Fact]
    public void What_was_lent_stays_as_it_was()
    {
        var map = NewMap();
        map.Put("k".Utf8(), "old".Utf8(), new(1));
        map.Put("l".Utf8(), "old".Utf8(), new(2));
        map.Lend(new(2));
        KeyAndValue[] lent = [Found(map, "k").Content, Found(map, "l").Content];

        for (var version = 3; version < 6; version++)
            map.Put("k".Utf8(), $"{version}00".Utf8(), new(version));
        map.Remove(Found(map, "l"));
        map.Put("m".Utf8(), "new".Utf8(), new(6));

        Assert.Equal(["old", "old"], lent.Select(content => content.Value.Plain()));
        Assert.Equal(["k", "l"], lent.Select(content => content.Key.Plain()));
        Assert.Equal("500", Found(map, "k").Value.Plain());
    }

    private static Entry Found(LruMap map, string key)
    {
        Assert.True(map.TryFind(key.Utf8(), out var entry));
        return entry;
    }

    private static void Step(Random random, LogIndex version, ref LruMap map, DumbLru list)
    {
        var key = $"k{random.Next(12)}";
        var found = map.TryFind(key.Utf8(), out var entry);
        Assert.Equal(list.Holds(key), found);
        switch (random.Next(20))
        {
            case 0:
                map = Restored(map);
                break;
            case < 6 when found:
                map.Heat(entry);
                list.Heat(key);
                break;
            case < 9 when found:
                // A few moments only, so that many fall together.
                var end = random.Next(6) is var moment and > 0 ? new Moment(moment) : Moment.Never;
                map.EndAt(entry, end);
                list.EndAt(key, end);
                break;
            case < 13 when found:
                map.Remove(entry);
                list.Remove(key);
                break;
            default:
                var value = new string('v', random.Next(4) * 40);
                var at = found ? entry.ExpiresAt : Moment.Never;
                map.EndAt(map.Put(key.Utf8(), value.Utf8(), version), at);
                list.Put(key, value, version);
                break;
        }
    }

    /// <summary>A second map, filled the way a state image fills it. With any of its keys twice it is refused.</summary>
    private static LruMap Restored(LruMap map)
    {
        foreach (var entry in map.HottestFirst)
        {
            var twice = Restoring(map);
            Assert.True(twice.TryRestore(map.SlotCount, entry.Key, default, entry.Version, entry.ExpiresAt));
            Assert.False(twice.TryEndRestore());
        }
        var copy = Restoring(map);
        Assert.True(copy.TryEndRestore());
        return copy;
    }

    private static LruMap Restoring(LruMap map)
    {
        var copy = NewMap();
        foreach (var entry in map.HottestFirst)
        {
            Assert.True(copy.TryRestore(entry.Slot, entry.Key, entry.Value, entry.Version, entry.ExpiresAt));
            Assert.False(copy.TryRestore(entry.Slot, "other"u8, default, entry.Version, entry.ExpiresAt));
            Assert.False(copy.TryRestoreFreeSlot(entry.Slot));
        }
        foreach (var slot in map.FreeSlots)
            Assert.True(copy.TryRestoreFreeSlot(slot));
        return copy;
    }

    private static void AssertEqual(DumbLru list, LruMap map)
    {
        var walked = Walk(map);
        Assert.Equal(list.HottestFirst, walked);
        Assert.Equal(list.Free, map.FreeSlots);
        Assert.Equal((walked.Count, list.Slots), (map.Count, map.SlotCount));
        Assert.Equal(walked.Sum(entry => entry.Key.Length + entry.Value.Length), map.Bytes);
        Assert.All(walked, entry => Assert.InRange(entry.Value.Length, 0, map.LongestValue.Value));
        for (var slot = -1; slot <= list.Slots; slot++)
            Assert.Equal(list.At(slot), map.TryFind(slot, out var entry) ? entry.Key.Plain() : null);
        if (walked.Count > 0)
            Assert.Equal(walked[^1].Key, map.Coldest.Key.Plain());
        var first = walked.Where(entry => entry.End != Moment.Never).OrderBy(entry => entry.End).ThenBy(entry => entry.Version).FirstOrDefault();
        Assert.Equal(first is null ? (Moment.Never, LogIndex.None) : (first.End, first.Version), map.FirstEnd);
        if (first is not null)
            Assert.Equal(first.Slot, map.FirstToEnd.Slot);
    }

    private static List<Seen> Walk(LruMap map)
    {
        var walked = new List<Seen>();
        foreach (var entry in map.HottestFirst)
            walked.Add(new(entry.Key.Plain(), entry.Slot, entry.Value.Plain(), entry.Version, entry.ExpiresAt));
        return walked;
    }

    private static LruMap NewMap() => new Sheet(new(1), [], [], int.MaxValue).Entries;

    private sealed record Seen(string Key, int Slot, string Value, LogIndex Version, Moment End);

    private sealed class DumbLru
    {
        private readonly List<Seen> _hottestFirst = [];

        internal IEnumerable<Seen> HottestFirst => _hottestFirst;

        internal List<int> Free { get; } = [];

        internal int Slots { get; private set; }

        internal bool Holds(string key) => _hottestFirst.Exists(entry => entry.Key == key);

        internal string? At(int slot) => _hottestFirst.Find(entry => entry.Slot == slot)?.Key;

        internal void Put(string key, string value, LogIndex version)
        {
            if (Holds(key))
            {
                _hottestFirst.Insert(0, Take(key) with { Value = value, Version = version });
                return;
            }
            var slot = Free.Count > 0 ? Free[^1] : Slots++;
            Free.Remove(slot);
            _hottestFirst.Insert(0, new(key, slot, value, version, Moment.Never));
        }

        internal void Heat(string key) => _hottestFirst.Insert(0, Take(key));

        internal void EndAt(string key, Moment end)
        {
            var place = _hottestFirst.FindIndex(entry => entry.Key == key);
            _hottestFirst[place] = _hottestFirst[place] with { End = end };
        }

        internal void Remove(string key) => Free.Add(Take(key).Slot);

        private Seen Take(string key)
        {
            var entry = _hottestFirst.Single(entry => entry.Key == key);
            _hottestFirst.Remove(entry);
            return entry;
        }
    }
}
