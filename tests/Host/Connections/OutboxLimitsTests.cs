using AdvoCache.Host.Connections;
using AdvoCache.Tests.Host.Fanout;

namespace AdvoCache.Tests.Host.Connections;

/// <summary>The limit for all clients together, of ten steps. Nothing leaves an outbox until the test has it written.</summary>
public sealed class OutboxLimitsTests
{
    private readonly OutboxLimits _limits = new(bytes: long.MaxValue, bytesOfAll: 10 * OutboxLimits.StepBytes);

    [Fact]
    public void Who_has_let_it_wait_longest_goes_and_not_who_hears_the_next_change()
    {
        var (subscriber, first, second) = (Client(), Client(), Client());
        first.Text(Steps(3));
        second.Text(Steps(3));

        subscriber.TakeFrames(Steps(5));
        subscriber.TakeFrames(Steps(1));

        Assert.Equal((false, true, false), (subscriber.Overflowed, first.Overflowed, second.Overflowed));
    }

    /// <summary>A refusal repeats the key or the action, which may have megabytes. Such clients need not ever be told of a change.</summary>
    [Fact]
    public void Long_replies_that_nobody_reads_make_room_for_each_other()
    {
        var clients = Enumerable.Range(0, 5).Select(_ => Client()).ToList();

        clients.ForEach(static client => client.Text(Steps(4)));

        Assert.Equal([true, true, false, false, false], clients.Select(static client => client.Overflowed));
    }

    [Fact]
    public void Shared_messages_count()
    {
        var (first, second) = (Client(), Client());
        for (var i = 0; i < 8 * OutboxLimits.StepBytes / OutboxBatch.SharedFrom; i++)
        {
            first.ShareFrames(new byte[OutboxBatch.SharedFrom]);
            second.ShareFrames(new byte[OutboxBatch.SharedFrom]);
        }
        Assert.Equal((true, false), (first.Overflowed, second.Overflowed));
    }

    [Fact]
    public async Task A_shared_message_counts_once_until_the_last_has_it()
    {
        var (first, second, message) = (Client(), Client(), Steps(6));
        first.ShareFrames(message);
        second.ShareFrames(message);
        Assert.False(_limits.AllExceeded);

        Client().TakeFrames(Steps(10));
        first.Abandon();
        Assert.True(_limits.AllExceeded);

        second.Finish();
        await second.Ended;
        Assert.False(_limits.AllExceeded);
    }

    [Fact]
    public async Task What_is_being_written_counts_until_its_client_is_cut_off()
    {
        using var socket = new SlowStream();
        var stalled = Client(socket);
        stalled.ShareFrames(Steps(11));
        stalled.Flush();
        await socket.TakeAsync();

        stalled.Broadcast("next"u8);

        Assert.True(stalled.Overflowed);
        Assert.False(_limits.AllExceeded);
    }

    private static byte[] Steps(int steps) => new byte[steps * OutboxLimits.StepBytes];

    private Outbox Client(Stream? stream = null) => new(stream ?? Stream.Null, new OutboxWriters(), _limits, static () => { });
}
