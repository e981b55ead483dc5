using System.Buffers.Binary;
using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Entries;

/// <summary>What a log makes of files that a crash cut off, and of those that were damaged afterwards.</summary>
public sealed class SegmentScanTests : IDisposable
{
    private const int SegmentBytes = 300;

    private readonly ScratchFolder _folder = new();

    private string MarkPath => Path.Combine(_folder.Child("log"), CommitMark.FileName);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_file_that_ends_anywhere_leaves_the_entries_before()
    {
        Write(count: 5, committed: 0);
        var path = Assert.Single(Files());
        var whole = File.ReadAllBytes(path);
        var record = (whole.Length - Segment.HeaderBytes) / 5;
        for (var length = whole.Length; length >= Segment.HeaderBytes; length--)
        {
            File.WriteAllBytes(path, whole[..length]);
            var log = Open();
            Assert.Equal((length - Segment.HeaderBytes) / record, log.Last);

            // It goes on from there.
            log.Append(term: 2, [7], committed: 0, unread: 0);
            log.WriteOut();
            var last = log.Last;
            log.Close();
            var again = Open();
            Assert.Equal((last, 2), (again.Last, again.TermOf(last)));
            again.Close();
            foreach (var file in Files())
                File.Delete(file);
        }
    }

    [Fact]
    public void A_changed_byte_ends_the_log_there_if_nothing_behind_was_ever_committed()
    {
        Write(count: 5, committed: 0);
        var path = Assert.Single(Files());
        var whole = File.ReadAllBytes(path);
        var record = (whole.Length - Segment.HeaderBytes) / 5;
        for (var at = Segment.HeaderBytes; at < whole.Length; at++)
        {
            var changed = whole.ToArray();
            changed[at] ^= 0x41;
            File.WriteAllBytes(path, changed);
            Assert.Equal((at - Segment.HeaderBytes) / record, LastWhenOpened());
        }
    }

    [Fact]
    public void A_changed_byte_of_what_was_committed_is_damage_and_nothing_is_deleted()
    {
        Write(count: 20, committed: 15);
        File.Delete(MarkPath); // the records alone must show it
        var known = 15;
        foreach (var path in Files())
        {
            var whole = File.ReadAllBytes(path);
            var record = AdvoCache.Log.Record.HeaderBytes + 1;
            var end = Math.Min(whole.Length, Segment.HeaderBytes + (known * record));
            for (var at = 0; at < end; at++)
            {
                var changed = whole.ToArray();
                changed[at] ^= 0x41;
                File.WriteAllBytes(path, changed);
                var before = Directory.GetFiles(_folder.Child("log")).Sum(static file => new FileInfo(file).Length);
                Assert.Throws<DamagedLogException>(Open);
                Assert.Equal(before, Directory.GetFiles(_folder.Child("log")).Sum(static file => new FileInfo(file).Length));
            }
            File.WriteAllBytes(path, whole);
            known -= Math.Min(known, (whole.Length - Segment.HeaderBytes) / record);
        }
        Assert.Equal(20, LastWhenOpened());
    }

    /// <summary>A file gets its name when its header is on the medium, so this is no crash.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(Segment.HeaderBytes - 1)]
    public void A_file_that_is_shorter_than_its_header_is_damage(int bytes)
    {
        Write(count: 3, committed: 3);
        var path = Assert.Single(Files());
        File.WriteAllBytes(path, File.ReadAllBytes(path)[..bytes]);
        Assert.Throws<DamagedLogException>(Open);
        Assert.True(File.Exists(path));
    }

    [Fact]
    public void A_file_whose_beginning_is_lost_is_damage()
    {
        Write(count: 3, committed: 0);
        var path = Assert.Single(Files());
        var bytes = File.ReadAllBytes(path);
        bytes.AsSpan(0, Segment.HeaderBytes).Clear();
        File.WriteAllBytes(path, bytes);
        Assert.Throws<DamagedLogException>(Open);
    }

    /// <summary>A torn entry with a value that a client made look like a later record.</summary>
    [Fact]
    public void A_value_cannot_pass_for_a_record()
    {
        var forged = new byte[AdvoCache.Log.Record.HeaderBytes];
        AdvoCache.Log.Record.Write(forged, default, index: 100, term: 1, committed: 100, []);
        var log = Open();
        log.Append(term: 1, [.. forged, .. forged], committed: 0, unread: 0);
        log.WriteOut();
        log.Close();
        var path = Assert.Single(Files());
        File.WriteAllBytes(path, File.ReadAllBytes(path)[..^1]);
        Assert.Equal(0, LastWhenOpened());
    }

    /// <summary>Otherwise a client could have a start compute checksums for minutes.</summary>
    [Fact]
    public void A_value_does_not_even_look_like_a_record()
    {
        var forged = new byte[AdvoCache.Log.Record.HeaderBytes];
        AdvoCache.Log.Record.Write(forged, default, index: 100, term: 1, committed: 100, []);
        Assert.True(AdvoCache.Log.Record.TryReadUnchecked(forged, new(7), out var record));
        Assert.True(record.Index > 1L << 32);
    }

    /// <summary>Of what was written last over the records of an earlier file, a power cut keeps any part.</summary>
    [Fact]
    public void What_a_file_held_before_is_no_part_of_the_log()
    {
        Write(count: 40, committed: 40);
        var log = new SegmentedLog(_folder.Child("log"), snapshotIndex: 40, snapshotTerm: 1, Unexpected, SegmentBytes);
        log.Spares.Replace(log.TakeBefore(40));
        var before = File.ReadAllBytes(Files()[1]);
        var first = Append(log);
        while (log.Segments is not [.., { First: var begun }] || begun < first)
            first = Append(log);
        Append(log);
        Append(log);
        log.Close();

        var path = Files().Single(path => path.EndsWith($"{first}{Segment.Suffix}", StringComparison.Ordinal));
        var after = File.ReadAllBytes(path);
        Assert.Equal(before.Length, after.Length);
        var record = AdvoCache.Log.Record.HeaderBytes + 1;
        for (var kept = Segment.HeaderBytes; kept <= Segment.HeaderBytes + (3 * record); kept++)
        {
            File.WriteAllBytes(path, [.. after[..kept], .. before[kept..]]);
            log = new(_folder.Child("log"), snapshotIndex: 40, snapshotTerm: 1, Unexpected, SegmentBytes);
            Assert.Equal(first - 1 + ((kept - Segment.HeaderBytes) / record), log.Last);
            log.Close();
        }

        static long Append(SegmentedLog log)
        {
            log.Append(term: 1, [2], committed: 40, unread: 40);
            log.WriteOut();
            return log.Last;
        }
    }

    /// <summary>Deleting fails when the directory is gone.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_cut_that_cannot_be_made_is_told_and_changes_nothing_in_memory(bool isSnapshot)
    {
        Write(count: 20, committed: 0);
        Exception? failed = null;
        var log = new SegmentedLog(_folder.Child("log"), snapshotIndex: 0, snapshotTerm: 0, failure => failed = failure, SegmentBytes);
        Directory.Delete(_folder.Child("log"), recursive: true);
        Assert.ThrowsAny<IOException>(() =>
        {
            if (isSnapshot)
                log.StartFrom(30, term: 2);
            else
                log.CutAfter(1);
        });
        Assert.NotNull(failed);
        Assert.Equal((1, 20), (log.First, log.Last));
        log.Close();
    }

    [Fact]
    public void A_missing_file_is_damage()
    {
        Write(count: 20, committed: 0);
        var files = Files();
        Assert.True(files.Length > 2);
        File.Delete(files[1]);
        Assert.Throws<DamagedLogException>(Open);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(20)]
    public void A_missing_last_file_with_committed_entries_is_damage(int count)
    {
        Write(count, committed: count);
        File.Delete(Files()[^1]);
        Assert.Throws<DamagedLogException>(Open);
    }

    [Fact]
    public void A_missing_snapshot_is_damage_though_no_entries_follow_it()
    {
        var log = Open();
        log.StartFrom(30, term: 2);
        log.Close();
        Assert.Throws<DamagedLogException>(Open);
    }

    [Fact]
    public void After_a_clean_end_a_file_that_lacks_committed_entries_is_damage_and_stays_as_it_is()
    {
        Write(count: 5, committed: 0);
        var path = Assert.Single(Files());
        var whole = File.ReadAllBytes(path);
        var log = Open();
        log.WriteCommitted(5);
        log.Close();
        Open().Close(); // a start that comes to nothing forgets nothing
        for (var length = Segment.HeaderBytes; length < whole.Length; length++)
        {
            File.WriteAllBytes(path, whole[..length]);
            Assert.Throws<DamagedLogException>(Open);
            Assert.Equal(whole[..length], File.ReadAllBytes(path));
        }
    }

    /// <summary>It is not synced, so a power cut may leave anything of it.</summary>
    [Fact]
    public void A_torn_commit_mark_stops_no_log()
    {
        Write(count: 20, committed: 20);
        var whole = File.ReadAllBytes(MarkPath);
        for (var at = 0; at < whole.Length; at++)
        {
            var changed = whole.ToArray();
            changed[at] ^= 0x41;
            foreach (var torn in (byte[][])[changed, whole[..at]])
            {
                File.WriteAllBytes(MarkPath, torn);
                Assert.Equal(20, LastWhenOpened());
            }
        }
    }

    [Fact]
    public void A_commit_mark_that_cannot_be_written_stops_no_entry()
    {
        Directory.CreateDirectory(MarkPath);
        Write(count: 20, committed: 20);
        Assert.Equal(20, LastWhenOpened());
    }

    /// <summary>A file is made when the one before it is on the medium, so this is no crash.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(0)]
    public void A_file_that_ends_before_the_next_one_begins_is_damage(int kept)
    {
        Write(count: 20, committed: 0);
        var files = Files();
        foreach (var later in files[2..])
            File.Delete(later);
        File.WriteAllBytes(files[1], File.ReadAllBytes(files[1])[..(Segment.HeaderBytes + (kept * (AdvoCache.Log.Record.HeaderBytes + 1)))]);
        File.WriteAllBytes(files[0], File.ReadAllBytes(files[0])[..^(AdvoCache.Log.Record.HeaderBytes + 1)]);
        Assert.Throws<DamagedLogException>(Open);
    }

    /// <summary>They were being deleted, some because a snapshot was taken and some because another one came.</summary>
    [Fact]
    public void Gaps_before_the_snapshot_do_not_matter()
    {
        Write(count: 40, committed: 40);
        var files = Files();
        File.Delete(files[0]);
        File.Delete(files[2]);
        File.WriteAllBytes(files[1], File.ReadAllBytes(files[1])[..^1]);
        var log = new SegmentedLog(_folder.Child("log"), snapshotIndex: 35, snapshotTerm: 1, Unexpected, SegmentBytes);
        Assert.Equal(40, log.Last);
        Assert.True(log.First <= 36);
        Assert.Equal(files[3..], Files());
        log.Close();
    }

    [Fact]
    public void Entries_missing_behind_the_snapshot_are_damage()
    {
        Write(count: 20, committed: 20);
        File.Delete(MarkPath); // the records alone must show it
        File.Delete(Files()[0]);
        Assert.Throws<DamagedLogException>(() => new SegmentedLog(_folder.Child("log"), snapshotIndex: 1, snapshotTerm: 1, Unexpected));
    }

    [Fact]
    public void A_file_of_another_form_is_refused()
    {
        Write(count: 1, committed: 0);
        var path = Assert.Single(Files());
        File.WriteAllBytes(path, new byte[100]);
        Assert.Throws<DamagedLogException>(Open);
    }

    [Fact]
    public void A_clean_end_tells_what_was_committed_last()
    {
        var log = Open();
        for (var i = 0; i < 3; i++)
            log.Append(term: 1, [1], committed: 0, unread: 0);
        log.WriteOut();
        log.WriteCommitted(3);
        log.Close();
        log = Open();
        Assert.Equal((3, 3), (log.Last, log.Committed));
        log.Append(term: 1, [4], committed: 3, unread: 3);
        log.WriteOut();
        log.Close();
        Assert.Equal(4, LastWhenOpened());
    }

    private SegmentedLog Open() => new(_folder.Child("log"), snapshotIndex: 0, snapshotTerm: 0, Unexpected, SegmentBytes);

    private long LastWhenOpened()
    {
        var log = Open();
        log.Close();
        return log.Last;
    }

    private static void Unexpected(Exception failure) => Assert.Fail(failure.Message);

    private void Write(int count, int committed)
    {
        var log = Open();
        for (var i = 1; i <= count; i++)
            log.Append(term: 1, [1], Math.Min(committed, i - 1), unread: 0);
        log.WriteOut();
        log.Close();
    }

    private string[] Files() => [.. Directory.GetFiles(_folder.Child("log")).Except([MarkPath]).Order(StringComparer.Ordinal)];
}
