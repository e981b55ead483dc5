using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Entries;

/// <summary>How long the latest records stay in memory, and as they are.</summary>
public sealed class RecentRecordsTests : IDisposable
{
    private readonly ScratchFolder _folder = new();
    private readonly SpoilingPool _pool = new();
    private readonly SegmentedLog _log;

    public RecentRecordsTests()
        => _log = new(_folder.Child("log"), snapshotIndex: 0, snapshotTerm: 0, static failure => Assert.Fail(failure.Message), blockBytes: 100, blocks: _pool);

    public void Dispose()
    {
        _log.Close();
        _folder.Dispose();
    }

    [Theory]
    [InlineData(30)]
    [InlineData(300)]
    public void A_block_that_is_read_is_not_used_again(int later)
    {
        Append(1, count: 1, unread: 0);
        var read = _log.Get(1).Payload;
        Append(2, count: later, unread: 0);
        Assert.Equal([1], read.ToArray());
    }

    /// <summary>Who reads an entry holds up only those from it on; the block has the records before too.</summary>
    [Fact]
    public void A_block_that_was_cut_is_not_used_again()
    {
        Append(1, count: 2, unread: 0);
        var read = _log.Get(2).Payload;
        _log.CutAfter(1);
        Append(3, count: 30, unread: 1);
        Assert.Equal([1], read.ToArray());
    }

    [Fact]
    public void A_slow_reader_does_not_keep_all_in_memory()
    {
        Append(1, count: 300, unread: 0);
        Assert.False(IsInMemory(1));
        Assert.True(IsInMemory(300));
        Assert.Equal([1], _log.Get(1).Payload.ToArray());
    }

    [Fact]
    public void All_blocks_that_a_reader_has_caught_up_with_go_back()
    {
        Append(1, count: 60, unread: 0);
        Assert.Equal(20, _pool.Rented);
        Append(2, count: 1, unread: 60);
        Assert.Equal(4, _pool.Rented);
    }

    [Fact]
    public void A_record_that_is_longer_than_a_block_does_not_go_to_the_pool()
    {
        _log.Append(term: 1, new byte[100], committed: 0, unread: 0);
        Assert.Equal(0, _pool.Rented);
        Append(2, count: 30, unread: 1);
        Assert.False(IsInMemory(1));
        Assert.Equal(10, _pool.Rented);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    [InlineData(2, true)]
    public void What_is_not_in_memory_is_read_into_a_buffer_that_is_long_enough(int bufferBytes, bool isInBuffer)
    {
        Append(7, count: 300, unread: 0);
        var buffer = new byte[bufferBytes];
        var read = _log.Get(1).Read(buffer).Span;
        Assert.Equal([7], read.ToArray());
        Assert.Equal(isInBuffer, read.Overlaps(buffer));
    }

    private bool IsInMemory(long index) => ((DotNext.IO.IDataTransferObject)_log.Get(index)).TryGetMemory(out _);

    private void Append(byte value, int count, long unread)
    {
        for (; count > 0; count--)
        {
            _log.Append(term: 1, [value], committed: 0, unread);
            _log.WriteOut();
        }
    }
}
