using System.Text;
using AdvoCache.Host.Connections;
using AdvoCache.Host.Fanout;
using AdvoCache.Host.Frames;

namespace AdvoCache.Tests.Host.Fanout;

/// <summary>Few clients get a copy each and many share one; all of this holds for both.</summary>
public abstract class SheetFeedTests
{
    private readonly SheetFeed _feed = new();
    private readonly FeedClient _one = new();
    private readonly FeedClient _other = new();

    private SheetFeedTests(int clients)
    {
        _feed.Join(_one.Outbox);
        _feed.Join(_other.Outbox);
        while (_feed.Subscribers < clients)
            _feed.Join(new FeedClient().Outbox);
    }

    [Fact]
    public async Task Everybody_hears_every_change_in_order()
    {
        Tell("abc");
        _feed.Deliver();
        Assert.Equal("abc", await _one.Next());
        Assert.Equal("abc", await _other.Next());
    }

    [Fact]
    public async Task Who_changes_hears_its_replies_between_the_changes_of_others()
    {
        Tell("a");
        _one.Outbox.Text("1"u8);
        Tell("b", sender: _one);
        Tell("c");
        _one.Outbox.Text("2"u8);
        Tell("d", sender: _one);
        Tell("e");
        _feed.Deliver();
        Assert.Equal("a1c2e", await _one.Next());
        Assert.Equal("abcde", await _other.Next());
    }

    /// <summary>The reply to a change comes before it, so the feed must not be behind the sender when the change is told.</summary>
    [Fact]
    public async Task Who_changes_without_a_reply_in_between_misses_nothing_of_others()
    {
        Tell("a");
        Tell("b", sender: _one);
        Tell("c");
        _feed.Deliver();
        Assert.Equal("ac", await _one.Next());
    }

    [Fact]
    public async Task Who_joins_hears_what_comes_after()
    {
        Tell("a");
        var late = new FeedClient();
        _feed.Join(late.Outbox);
        Tell("b");
        _feed.Deliver();
        Assert.Equal("b", await late.Next());
        Assert.Equal("ab", await _one.Next());
    }

    [Fact]
    public async Task Who_leaves_has_heard_what_came_before_and_hears_no_more()
    {
        Tell("a");
        _feed.Leave(_one.Outbox);
        Tell("b");
        _one.Answer("r");
        _feed.Deliver();
        Tell("c");
        _one.Answer("s");
        Assert.Equal("ar", await _one.Next());
        Assert.Equal("s", await _one.Next());
    }

    [Fact]
    public async Task A_close_frame_comes_behind_the_changes_before_it()
    {
        Tell("a");
        _one.Outbox.Close(CloseCodes.Normal, default);
        var written = await _one.NextBytes();
        Assert.Equal([0x81, 1, (byte)'a', 0x88, 2, .. "\u0003\u00e8".Select(static letter => (byte)letter)], written);
    }

    [Fact]
    public async Task A_large_change_is_told_in_its_place()
    {
        var large = new byte[OutboxBatch.SharedFrom];
        Tell("a");
        _feed.Tell(large, sender: _one.Outbox);
        Tell("b");
        _feed.Deliver();
        Assert.Equal("ab", await _one.Next());
        byte[] inOneWrite = [0x81, 1, (byte)'a', 0x81, 126, 0x20, 0, .. large, 0x81, 1, (byte)'b'];
        Assert.Equal(inOneWrite, await _other.NextBytes());
    }

    [Fact]
    public async Task More_than_the_feed_keeps_arrives_whole()
    {
        const int Changes = 100_000;
        for (var i = 0; i < Changes; i++)
            _feed.Tell([(byte)('a' + (i % 26))], sender: i % 7 == 0 ? _one.Outbox : null);
        _feed.Deliver();
        _one.Outbox.Finish();
        _other.Outbox.Finish();
        await Task.WhenAll(_one.Outbox.Ended, _other.Outbox.Ended);
        var all = Enumerable.Range(0, Changes);
        Assert.Equal(string.Concat(all.Select(static i => (char)('a' + (i % 26)))), await Rest(_other));
        Assert.Equal(string.Concat(all.Where(static i => i % 7 != 0).Select(static i => (char)('a' + (i % 26)))), await Rest(_one));
    }

    [Fact]
    public async Task Who_does_not_read_is_cut_off_and_nobody_else()
    {
        var full = new FeedClient(limitBytes: 100);
        _feed.Join(full.Outbox);
        Tell(new('x', 50));
        full.Outbox.Text("r"u8); // takes what waits, up to its limit
        Tell(new('y', 50));
        _feed.Deliver();
        await full.WasCutOff.Task.WaitAsync(TimeSpan.FromSeconds(10));
        Assert.True(full.Outbox.Overflowed);
        Assert.Equal(100, (await _one.Next()).Length);
    }

    [Fact]
    public async Task The_caller_writes_what_is_little_and_nothing_large()
    {
        var here = new WriteGroup();
        Tell("a");
        _feed.Deliver(here);
        Assert.False(_one.HasMore || _other.HasMore);
        here.Write();
        Assert.True(_one.HasMore && _other.HasMore);
        Assert.Equal("a", await _one.Next());
        Assert.Equal("a", await _other.Next());

        _feed.Tell(new byte[OutboxBatch.SharedFrom], sender: null);
        _feed.Deliver(here); // and nobody writes the group
        Assert.Equal(4 + OutboxBatch.SharedFrom, (await _one.NextBytes()).Length);
    }

    [Fact]
    public async Task What_comes_during_a_write_leaves_together_and_in_order()
    {
        var here = new WriteGroup();
        foreach (var change in (string[])["a", "b", "c"])
        {
            Tell(change);
            _feed.Deliver(here);
            if (change == "b")
                _one.Outbox.Text("r"u8);
        }
        here.Write();
        Assert.Equal(["a", "brc"], [await _one.Next(), await _one.Next()]);
        Assert.Equal(["a", "bc"], [await _other.Next(), await _other.Next()]);
        Assert.False(_one.HasMore || _other.HasMore);
    }

    [Fact]
    public async Task What_was_written_is_not_written_again()
    {
        var here = new WriteGroup();
        Tell("a");
        _feed.Deliver(here);
        here.Write();
        _one.Answer("r");
        Assert.Equal(["a", "r"], [await _one.Next(), await _one.Next()]);
    }

    [Fact]
    public async Task Changes_that_wait_for_a_client_count_for_its_limit()
    {
        var (slow, here) = (new FeedClient(limitBytes: 200), new WriteGroup());
        _feed.Join(slow.Outbox);
        Tell(new('x', 50));
        _feed.Deliver(here);
        Assert.False(slow.Outbox.Overflowed);
        Tell(new('y', 50));
        _feed.Deliver(here);
        await slow.WasCutOff.Task.WaitAsync(TimeSpan.FromSeconds(10));
    }

    private static async Task<string> Rest(FeedClient client)
    {
        var bytes = new List<byte>(); // a write may end within a frame
        while (client.HasMore)
            bytes.AddRange(await client.NextBytes());
        return FeedClient.PayloadsOf([.. bytes]);
    }

    private void Tell(string changes, FeedClient? sender = null)
    {
        foreach (var change in changes)
            _feed.Tell([(byte)change], sender?.Outbox);
    }

    private bool AreSentTheSameMemory()
    {
        Tell("a");
        _feed.Deliver(new WriteGroup());
        return _one.Outbox.Begun.Bytes.Span.Overlaps(_other.Outbox.Begun.Bytes.Span);
    }

    public sealed class AmongFew() : SheetFeedTests(clients: 2)
    {
        [Fact]
        public void Each_has_a_copy() => Assert.False(AreSentTheSameMemory());
    }

    public sealed class AmongMany() : SheetFeedTests(SheetFeed.SharedAmong)
    {
        [Fact]
        public void None_has_a_copy() => Assert.True(AreSentTheSameMemory());
    }
}
