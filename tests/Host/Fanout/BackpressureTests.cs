using AdvoCache.Core;
using AdvoCache.Host.Connections;
using AdvoCache.Host.Fanout;
using Microsoft.Extensions.Time.Testing;

namespace AdvoCache.Tests.Host.Fanout;

public sealed class BackpressureTests
{
    private const int LimitBytes = 16_000;
    private static readonly SheetNumber Sheet = new(7);

    private readonly FakeTimeProvider _time = new();
    private readonly Backpressure _backpressure;

    public BackpressureTests() => _backpressure = new(_time);

    [Theory]
    [InlineData(1, 1, false)]
    [InlineData(2, 1, false)]
    [InlineData(2, 2, true)]
    [InlineData(16, 1, false)]
    [InlineData(16, 2, true)]
    [InlineData(160, 10, false)]
    [InlineData(160, 11, true)]
    public void Writers_are_slowed_for_more_than_one_and_more_than_a_sixteenth(int clients, int behind, bool areSlowed)
    {
        BusySheet(clients, behind);
        Assert.Equal(areSlowed ? [Sheet] : [], _backpressure.Look());
    }

    [Theory]
    [InlineData(15, 49, true)]
    [InlineData(15, 50, false)]
    [InlineData(16, 1000, true)]
    public void A_few_subscribers_slow_no_large_sheet(int clients, int others, bool areSlowed)
    {
        BusySheet(clients, behind: clients, others);
        Assert.Equal(areSlowed ? [Sheet] : [], _backpressure.Look());
    }

    [Fact]
    public void It_asks_again_without_another_change_until_they_have_caught_up()
    {
        var clients = BusySheet(clients: 16, behind: 2);
        Assert.Single(_backpressure.Look());
        Assert.Single(_backpressure.Look());
        CatchUp(clients[0]);
        Assert.Empty(_backpressure.Look());
    }

    [Fact]
    public void They_are_waited_for_only_while_one_of_them_reads()
    {
        var clients = BusySheet(clients: 16, behind: 2);
        Assert.Single(_backpressure.Look());
        _time.Advance(Backpressure.Patience);
        Assert.Empty(_backpressure.Look());
        CatchUp(clients[0]);
        FallBehind(clients[0]);
        Assert.Single(_backpressure.Look());
    }

    [Fact]
    public void Nothing_is_asked_for_a_sheet_that_has_become_quiet()
    {
        var clients = BusySheet(clients: 16, behind: 2);
        Assert.Single(_backpressure.Look());
        _time.Advance(Backpressure.QuietAfter);
        CatchUp(clients[0]);
        FallBehind(clients[0]);
        Assert.Empty(_backpressure.Look());
    }

    private static void FallBehind(Outbox client) => client.Broadcast(new byte[LimitBytes / 10]);

    private static void CatchUp(Outbox client) => ReadReplies.OfThisThread.Flush(client);

    private Outbox[] BusySheet(int clients, int behind, int others = 0)
    {
        var feed = new SheetFeed();
        Outbox[] all = [.. Enumerable.Range(0, clients).Select(static _ => new FeedClient(LimitBytes).Outbox)];
        Array.ForEach(all, feed.Join);
        Array.ForEach(all[..behind], FallBehind);
        _backpressure.Told(feed, Sheet, clients + others, Backpressure.LookEveryBytes);
        return all;
    }
}
