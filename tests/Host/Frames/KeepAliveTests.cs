using AdvoCache.Host.Connections;
using AdvoCache.Host.Frames;
using AdvoCache.Tests.Host.Fanout;

namespace AdvoCache.Tests.Host.Frames;

/// <summary>A client that is gone without a word is noticed, and nobody else is bothered.</summary>
public sealed class KeepAliveTests
{
    private readonly FeedClient _client = new();
    private readonly KeepAlive _keepAlive;

    public KeepAliveTests() => _keepAlive = new(_client.Outbox, () => _client.WasCutOff.TrySetResult());

    [Fact]
    public async Task A_silent_client_is_asked_and_then_cut_off()
    {
        Count(KeepAlive.Patience);
        Assert.False(_client.HasMore);
        Count(1);
        Assert.Equal([0x89, 0], await _client.NextBytes());
        Count(KeepAlive.Patience - 1);
        Assert.False(_client.WasCutOff.Task.IsCompleted);
        Count(1);
        Assert.True(_client.WasCutOff.Task.IsCompleted);
    }

    [Fact]
    public async Task A_sign_of_life_ends_the_silence()
    {
        Count(2 * KeepAlive.Patience);
        Assert.Equal([0x89, 0], await _client.NextBytes());
        _keepAlive.Heard();
        Count(KeepAlive.Patience);
        Assert.False(_client.HasMore);
        Assert.False(_client.WasCutOff.Task.IsCompleted);
    }

    /// <summary>Its answer to a ping would wait behind them.</summary>
    [Fact]
    public async Task A_client_is_not_silent_while_its_messages_are_worked_off()
    {
        byte[] empty = [0x81, 0x80, 0, 0, 0, 0];
        var limit = new MessageLimit(1 << 20, TimeProvider.System);
        using var reader = new FrameReader(Stream.Null, [.. empty, .. empty, .. empty], 1024, limit, new(), _client.Outbox, _keepAlive);
        for (var message = 0; message < 3; message++)
        {
            Assert.Equal(Received.Message, await reader.ReceiveAsync());
            Count(KeepAlive.Patience);
        }
        Assert.False(_client.WasCutOff.Task.IsCompleted);
    }

    [Fact]
    public async Task Nor_is_it_while_a_batch_is()
    {
        var limit = new MessageLimit(1 << 20, TimeProvider.System);
        using var frames = new FrameReader(Stream.Null, [0x81, 0x83, 0, 0, 0, 0, 0x1E, 0x1E, 0x1E], 1024, limit, new(), _client.Outbox, _keepAlive);
        var reader = new MessageReader(frames, limit, TimeProvider.System);
        for (var request = 0; request < 3; request++)
        {
            Assert.Equal(Received.Message, await reader.ReceiveAsync());
            if (reader.IsBatch)
                reader.Unpack(MessageReader.MaxBatchBytes);
            Count(KeepAlive.Patience);
        }
        Assert.False(_client.WasCutOff.Task.IsCompleted);
    }

    [Fact]
    public async Task Nor_while_what_was_put_aside_is()
    {
        byte[] empty = [0x81, 0x80, 0, 0, 0, 0];
        var limit = new MessageLimit(1 << 20, TimeProvider.System);
        using var frames = new FrameReader(Stream.Null, [.. empty, .. empty, .. empty], 1024, limit, new(), _client.Outbox, _keepAlive);
        var reader = new MessageReader(frames, limit, TimeProvider.System);
        for (var message = 0; message < 3; message++)
        {
            await reader.ReceiveAheadAsync();
            await reader.OfferAsideAsync();
        }
        for (var message = 0; message < 3; message++)
        {
            Assert.Equal(Received.Message, await reader.ReceiveAsync());
            Count(KeepAlive.Patience);
        }
        Assert.False(_client.WasCutOff.Task.IsCompleted);
    }

    [Fact]
    public async Task A_client_that_takes_what_waits_is_there_however_slowly()
    {
        using var slow = new SlowStream();
        var wasCutOff = false;
        var outbox = new Outbox(slow, new OutboxWriters(), new(long.MaxValue), () => wasCutOff = true);
        var keepAlive = new KeepAlive(outbox, () => wasCutOff = true);
        outbox.Text(new byte[8 * 1024 * 1024]);
        outbox.Flush();
        for (var beat = 0; beat < 4 * KeepAlive.Patience; beat++)
        {
            await slow.TakeAsync();
            keepAlive.Count();
        }
        Assert.False(wasCutOff);
        for (var beat = 0; beat <= 2 * KeepAlive.Patience; beat++)
            keepAlive.Count();
        Assert.True(wasCutOff);
    }

    private void Count(int beats)
    {
        for (var beat = 0; beat < beats; beat++)
            _keepAlive.Count();
    }
}
