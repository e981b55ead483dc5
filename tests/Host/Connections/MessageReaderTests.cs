using AdvoCache.Host.Connections;
using AdvoCache.Host.Frames;
using AdvoCache.Tests.Host.Fanout;
using AdvoCache.Tests.Host.Frames;
using Microsoft.Extensions.Time.Testing;
using static AdvoCache.Tests.Host.Frames.ClientFrames;

namespace AdvoCache.Tests.Host.Connections;

public sealed class MessageReaderTests
{
    private const int LimitBytes = 200_000;

    private readonly FakeTimeProvider _time = new();
    private readonly MessageLimit _large = new(LimitBytes, TimeProvider.System);
    private readonly MessageLimit _aside = new(LimitBytes, TimeProvider.System);

    [Fact]
    public async Task A_large_message_that_is_put_aside_leaves_its_room_to_others()
    {
        var reader = ReaderOf(LimitBytes);
        Assert.True(await IsSettled(reader));
        Assert.Equal(0, _large.TakenBytes);
        Assert.Null(_aside.TryTake(1));

        Assert.Equal(Received.Message, await reader.ReceiveAsync());
        Assert.Equal((LimitBytes, 0), (reader.Message.Length, _aside.TakenBytes));
    }

    [Fact]
    public async Task Beyond_a_little_each_message_waits_for_room_and_none_is_lost()
    {
        int[] lengths = [MessageReader.AssuredBytesAside, 1, 2];
        var (greedy, reader) = (ReaderOf(LimitBytes), ReaderOf(lengths));
        Assert.True(await IsSettled(greedy));
        Assert.True(await IsSettled(reader));
        Assert.False(await IsSettled(reader));

        _time.Advance(MessageLimit.Patience);
        greedy.DropAside();
        Assert.True(await IsSettled(reader));
        using var rest = _aside.TryTake(LimitBytes - _aside.TakenBytes);
        Assert.False(await IsSettled(reader));

        foreach (var length in lengths)
            Assert.Equal((Received.Message, length), (await reader.ReceiveAsync(), reader.Message.Length));
    }

    [Theory]
    [InlineData(MessageLimit.LittleBytes, 10_000)]
    [InlineData(LimitBytes, 1_000)]
    public async Task A_message_that_finds_no_room_in_time_is_refused(int length, int patienceMs)
    {
        using var all = _aside.TryTake(LimitBytes);
        var reader = ReaderOf(length);
        Assert.False(await IsSettled(reader));
        _time.Advance(TimeSpan.FromMilliseconds(patienceMs - 1));
        Assert.False(await IsSettled(reader));
        _time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.True(await IsSettled(reader));
        Assert.Equal((Received.NoRoom, 0), (await reader.ReceiveAsync(), _large.TakenBytes));
    }

    /// <summary>Or a bulk load would overtake others as a lone write does.</summary>
    [Fact]
    public async Task A_long_batch_is_much_however_little_arrived_last()
    {
        byte[] sent = [.. Frame(Last | Text, string.Concat(Enumerable.Repeat("\u001e{}", 1000))), .. Frame(Last | Text, "{}")];
        var outbox = new FeedClient().Outbox;
        using var end = new MemoryStream(sent[^20..]);
        using var frames = new FrameReader(end, sent.AsSpan(..^20), LimitBytes, _large, new(), outbox, new(outbox, static () => { }));
        var reader = new MessageReader(frames, _aside, _time);
        for (var request = 0; request <= 1000; request++)
        {
            Assert.Equal(Received.Message, await reader.ReceiveAsync());
            if (reader.IsBatch)
                reader.Unpack(MessageReader.MaxBatchBytes);
            Assert.Equal((2, request == 1000), (reader.Message.Length, reader.CameWithLittle));
        }
    }

    /// <summary>Reads ahead and offers that message; false if it has to wait.</summary>
    private static async Task<bool> IsSettled(MessageReader reader)
    {
        Assert.Equal(Received.Message, await reader.ReceiveAheadAsync());
        return reader.OfferAsideAsync().IsCompleted;
    }

    private MessageReader ReaderOf(params int[] lengths)
    {
        var sent = new ClientBytes([.. lengths.SelectMany(static length => Frame(Last | Text, new string('x', length)))], new(1));
        var outbox = new FeedClient().Outbox;
        return new(new(sent, [], LimitBytes, _large, new(), outbox, new(outbox, static () => { })), _aside, _time);
    }
}
