using AdvoCache.Host.Connections;
using AdvoCache.Tests.Host.Fanout;

namespace AdvoCache.Tests.Host.Connections;

public sealed class ReadRepliesTests
{
    private readonly HashSet<Action> _putOff = [];
    private readonly ReadReplies _replies;
    private bool _othersFollow = true;

    public ReadRepliesTests() => _replies = new(TryPutOff);

    [Fact]
    public void The_last_of_a_row_takes_those_before_it_along()
    {
        var first = Answered();
        Assert.False(first.HasMore);
        _othersFollow = false;
        Assert.True(Answered().HasMore);
        Assert.True(first.HasMore);
    }

    [Fact]
    public void When_the_last_of_a_row_is_no_read_they_are_written_behind_it()
    {
        FeedClient[] clients = [Answered(), Answered()];
        Assert.Single(_putOff)();
        Assert.All(clients, static client => Assert.True(client.HasMore));
    }

    [Fact]
    public void A_whole_group_does_not_wait_for_the_end_of_the_row()
    {
        FeedClient[] clients = [.. Enumerable.Range(0, ReadReplies.MostTogether + 1).Select(_ => Answered())];
        Assert.Equal([.. Enumerable.Repeat(true, ReadReplies.MostTogether), false], clients.Select(static client => client.HasMore));
    }

    private bool TryPutOff(Action work)
    {
        if (_othersFollow)
            _putOff.Add(work);
        return _othersFollow;
    }

    private FeedClient Answered()
    {
        var client = new FeedClient();
        client.Outbox.Text("a"u8);
        _replies.Flush(client.Outbox);
        return client;
    }
}
