using System.Text;
using AdvoCache.Host.Connections;
using AdvoCache.Host.Fanout;
using Microsoft.Extensions.Time.Testing;

namespace AdvoCache.Tests.Host.Fanout;

public sealed class DeliveriesTests : IDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly Deliveries _deliveries;
    private readonly SheetFeed _feed = new();
    private readonly OutboxWriters _writers = new();
    private readonly FeedClient _client;

    public DeliveriesTests()
    {
        _deliveries = new(_time, _writers);
        _client = new(writers: _writers);
        _time.Advance(DeliveryLane.Pause);
        _feed.Join(_client.Outbox);
    }

    public void Dispose() => _deliveries.Dispose();

    [Fact]
    public async Task The_first_change_after_a_pause_goes_at_once()
    {
        Tell("a");
        Assert.Equal("a", await _client.Next());
        _time.Advance(DeliveryLane.Pause);
        Tell("b");
        Assert.Equal("b", await _client.Next());
    }

    [Fact]
    public async Task Changes_that_follow_soon_leave_together_after_the_pause()
    {
        Tell("a");
        Assert.Equal("a", await _client.Next());
        Tell("b");
        Tell("c");
        _time.Advance(DeliveryLane.Pause / 2);
        Assert.False(_client.HasMore);
        _time.Advance(DeliveryLane.Pause / 2);
        Assert.Equal("bc", await _client.Next());
        _time.Advance(DeliveryLane.Pause);
        Tell("d");
        Assert.Equal("d", await _client.Next());
    }

    [Fact]
    public async Task A_reply_takes_along_what_waits()
    {
        Tell("a");
        Assert.Equal("a", await _client.Next());
        Tell("b");
        _client.Answer("r");
        Assert.Equal("br", await _client.Next());
        _time.Advance(DeliveryLane.Pause);
        Assert.False(_client.HasMore);
    }

    /// <summary>Whether they are so few that the applier writes to them itself, or more.</summary>
    [Theory]
    [InlineData(50)]
    [InlineData(200)]
    public async Task All_sheets_that_wait_are_told(int sheets)
    {
        var others = Enumerable.Range(0, sheets).Select(static _ => (Feed: new SheetFeed(), Client: new FeedClient())).ToArray();
        foreach (var (feed, client) in others)
        {
            feed.Join(client.Outbox);
            feed.Tell("a"u8, sender: null);
            _deliveries.Add(feed);
        }
        _deliveries.Go();
        foreach (var (_, client) in others)
            Assert.Equal("a", await client.Next());
    }

    [Fact]
    public async Task A_small_sheet_does_not_wait_for_a_crowd()
    {
        var crowded = new SheetFeed();
        var crowd = Join(crowded, DeliveryLane.MostHere + 1);
        while (_writers.TryJoin())
        {
            // All of them are busy.
        }
        Tell("x", crowded);

        Tell("a");
        Assert.Equal("a", await _client.Next());

        Assert.DoesNotContain(crowd, static client => client.HasMore);
        _writers.WriteHere(crowded: true);
        Assert.All(await Task.WhenAll(crowd.Select(static client => client.Next())), static heard => Assert.Equal("x", heard));
    }

    [Fact]
    public async Task The_writers_serve_a_crowd_and_the_others_in_turn()
    {
        using var written = new MemoryStream();
        var crowded = new SheetFeed();
        Join(crowded, DeliveryLane.MostHere);
        while (_writers.TryJoin())
        {
            // All of them are busy.
        }
        var ends = new List<Task>();
        foreach (var name in "XYZab")
        {
            var outbox = new Outbox(written, _writers, new(long.MaxValue), static () => { });
            (char.IsUpper(name) ? crowded : _feed).Join(outbox);
            outbox.Text([(byte)name]);
            outbox.Finish();
            ends.Add(outbox.Ended);
        }

        _writers.WriteHere(crowded: false);

        await Task.WhenAll(ends).WaitAsync(TimeSpan.FromSeconds(10));
        Assert.Equal("aXbYZ", FeedClient.PayloadsOf(written.ToArray()));
    }

    [Fact]
    public async Task A_sheet_that_becomes_crowded_while_a_change_waits_loses_nothing()
    {
        Tell("a");
        Assert.Equal("a", await _client.Next());
        Tell("b");
        var newcomer = Join(_feed, DeliveryLane.MostHere)[^1];
        Tell("c");
        _time.Advance(DeliveryLane.Pause);
        Assert.Equal(("bc", "c"), (await _client.Next(), await newcomer.Next()));
        Tell("d");
        Assert.Equal(("d", "d"), (await _client.Next(), await newcomer.Next()));
    }

    private FeedClient[] Join(SheetFeed feed, int count)
    {
        var clients = Enumerable.Range(0, count).Select(_ => new FeedClient(writers: _writers)).ToArray();
        foreach (var client in clients)
            feed.Join(client.Outbox);
        return clients;
    }

    private void Tell(string change) => Tell(change, _feed);

    private void Tell(string change, SheetFeed feed)
    {
        feed.Tell(Encoding.UTF8.GetBytes(change), sender: null);
        _deliveries.Add(feed);
        _deliveries.Go();
    }
}
