using System.Buffers;
using System.Net.WebSockets;
using System.Runtime.InteropServices;
using System.Text;
using AdvoCache.Host.Connections;
using AdvoCache.Tests.Host.Fanout;

namespace AdvoCache.Tests.Host.Connections;

/// <summary>What a client reads of messages that are encoded when their turn comes, with the framework's parser as the client.</summary>
public sealed class OutboxTests
{
    private readonly WrittenStream _stream = new();
    private readonly Outbox _outbox;

    public OutboxTests() => _outbox = new(_stream, new OutboxWriters(), new(long.MaxValue), static () => { });

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(5)]
    public async Task A_message_in_parts_arrives_whole_and_in_its_turn(int parts)
    {
        _outbox.Text("before"u8);
        _outbox.Deferred(new Parted(parts, length: 70_000), bytes: 1);
        _outbox.Text("behind"u8);
        _outbox.Finish();
        await _outbox.Ended;

        using var read = await Written();
        using var client = WebSocket.CreateFromStream(read, isServer: false, subProtocol: null, keepAliveInterval: Timeout.InfiniteTimeSpan);
        Assert.Equal("before", await Receive(client));
        Assert.Equal(string.Concat(Enumerable.Range(0, parts).Select(static part => new string((char)('a' + part), 70_000))), await Receive(client));
        Assert.Equal("behind", await Receive(client));
    }

    [Fact]
    public async Task What_is_behind_a_message_that_is_not_ready_waits_with_it()
    {
        var late = new Late();
        _outbox.Deferred(late, bytes: 1);
        _outbox.Text("behind"u8);
        _outbox.Finish();
        await Task.WhenAny(late.Asked.Task, _outbox.Ended);
        Assert.Equal(0, _stream.Writes.Reader.Count);
        late.Done.SetResult();
        await _outbox.Ended;

        using var read = await Written();
        using var client = WebSocket.CreateFromStream(read, isServer: false, subProtocol: null, keepAliveInterval: Timeout.InfiniteTimeSpan);
        Assert.Equal("late", await Receive(client));
        Assert.Equal("behind", await Receive(client));
    }

    [Fact]
    public async Task Each_part_leaves_by_itself()
    {
        _outbox.Deferred(new Parted(parts: 4, length: 10), bytes: 1);
        _outbox.Finish();
        await _outbox.Ended;
        Assert.Equal(4, _stream.Writes.Reader.Count);
    }

    [Fact]
    public async Task Clients_that_get_their_parts_one_after_the_other_need_one_buffer()
    {
        var writers = new OutboxWriters();
        using var stream = new BusyStream();
        foreach (var message in "abc")
            await SendDeferredAsync(stream, writers, message);
        Assert.Equal(["a", "b", "c"], stream.Writes);
        Assert.Single(stream.Buffers);
    }

    /// <summary>Or a slow client would be sent another tenant's sheet.</summary>
    [Fact]
    public async Task A_part_that_is_not_written_yet_keeps_its_buffer()
    {
        var writers = new OutboxWriters();
        using var slow = new BusyStream();
        using var other = new BusyStream();
        slow.Meanwhile.Enqueue(() => SendDeferredAsync(other, writers, 'x').Wait());
        await SendDeferredAsync(slow, writers, 'a');
        Assert.Equal(["a"], slow.Writes);
        Assert.Equal(["x"], other.Writes);
    }

    /// <summary>Or a subscriber of a busy sheet would never have the rest of its replies.</summary>
    [Fact]
    public async Task The_wait_for_a_write_ends_with_it_however_much_is_behind()
    {
        using var stream = new BusyStream();
        var outbox = new Outbox(stream, new OutboxWriters(), new(long.MaxValue), static () => { });
        var written = Task.CompletedTask;
        List<bool> wasOver = [];
        stream.Meanwhile.Enqueue(() =>
        {
            written = outbox.NextWriteAsync();
            outbox.Deferred(new Parted(parts: 1, length: 1), bytes: 10_000_000);
            wasOver.Add(written.IsCompleted);
            outbox.Finish();
        });
        stream.Meanwhile.Enqueue(() => wasOver.Add(written.IsCompleted));

        outbox.Text("a"u8);
        outbox.Flush();
        await outbox.Ended;

        Assert.Equal([false, true], wasOver);
    }

    [Fact]
    public void Nobody_waits_for_a_write_that_will_not_come()
    {
        Assert.True(_outbox.NextWriteAsync().IsCompleted);
        _outbox.Text("a"u8);
        Assert.True(_outbox.TryBeginHere());
        var written = _outbox.NextWriteAsync();
        Assert.False(written.IsCompleted);

        _outbox.Abandon();

        Assert.True(written.IsCompleted);
        Assert.True(_outbox.NextWriteAsync().IsCompleted);
    }

    [Fact]
    public void What_a_client_asked_for_does_not_count_against_the_broadcasts_behind_it()
    {
        var cut = new ManualResetEventSlim();
        var outbox = new Outbox(_stream, new OutboxWriters(), new(1000), cut.Set);
        outbox.Deferred(new Parted(parts: 1, length: 10), bytes: 1_000_000);
        outbox.Broadcast(new byte[500]);
        Assert.False(outbox.Overflowed);
        outbox.Broadcast(new byte[500]);
        Assert.True(outbox.Overflowed);
        Assert.True(cut.Wait(TimeSpan.FromSeconds(10)));
    }

    [Fact]
    public void When_much_waits_for_all_those_are_cut_off_who_do_not_read()
    {
        const int Little = OutboxLimits.StepBytes / 2;
        var limits = new OutboxLimits(bytes: long.MaxValue, bytesOfAll: 10 * OutboxLimits.StepBytes);
        var stalled = Enumerable.Range(0, 3).Select(_ => new Outbox(Stream.Null, new OutboxWriters(), limits, static () => { })).ToArray();
        var reading = new Outbox(_stream, new OutboxWriters(), limits, static () => { });

        // One of them is cut off as soon as all have too much; that makes room again.
        for (var i = 0; i < 50 && !stalled.Any(static outbox => outbox.Overflowed); i++)
        {
            foreach (var outbox in stalled)
                outbox.Broadcast(new byte[Little]);
            reading.Broadcast(new byte[Little]);
            ReadReplies.OfThisThread.Flush(reading);
        }

        Assert.Single(stalled, static outbox => outbox.Overflowed);
        Assert.False(limits.AllExceeded);
        Assert.False(reading.Overflowed);
        foreach (var outbox in stalled)
            outbox.Abandon();
        limits.Begin(reading).AddCopied(10 * OutboxLimits.StepBytes);
        Assert.False(limits.AllExceeded);
    }

    /// <summary>Else a client that asks for an empty sheet again and again, and reads nothing, fills the memory.</summary>
    [Fact]
    public void Messages_that_are_encoded_later_count_also_when_they_are_empty()
    {
        var outbox = new Outbox(_stream, new OutboxWriters(), new(long.MaxValue), static () => { });
        for (var i = 0; i < 20_000 && outbox.HasRoom; i++)
            outbox.Deferred(new Parted(parts: 1, length: 0), bytes: 0);
        Assert.False(outbox.HasRoom);
    }

    [Fact]
    public async Task A_client_that_takes_each_write_at_once_needs_one_buffer()
    {
        using var stream = new BusyStream();
        var outbox = new Outbox(stream, new OutboxWriters(), new(long.MaxValue), static () => { });
        foreach (var message in "abc"u8.ToArray())
        {
            outbox.Text([message]);
            ReadReplies.OfThisThread.Flush(outbox);
        }
        outbox.Finish();
        await outbox.Ended;
        Assert.Equal(["a", "b", "c"], stream.Writes);
        Assert.Single(stream.Buffers);
    }

    [Fact]
    public void What_comes_during_a_write_leaves_with_the_next_and_two_buffers_are_enough()
    {
        using var stream = new BusyStream();
        var outbox = new Outbox(stream, new OutboxWriters(), new(long.MaxValue), static () => { });
        foreach (var (first, meanwhile) in ((char, string)[])[('a', "bc"), ('d', ""), ('e', "f"), ('g', "hi")])
        {
            stream.Meanwhile = new(Encoding.UTF8.GetBytes(meanwhile).Select(message => (Action)(() => outbox.Text([message]))));
            outbox.Text([(byte)first]);
            ReadReplies.OfThisThread.Flush(outbox);
        }
        Assert.Equal(["a", "b", "c", "d", "e", "f", "g", "h", "i"], stream.Writes);
        Assert.Equal(2, stream.Buffers.Count);
    }

    private static Task SendDeferredAsync(Stream stream, OutboxWriters writers, char message)
    {
        var outbox = new Outbox(stream, writers, new(long.MaxValue), static () => { });
        outbox.Deferred(new Parted(parts: 1, length: 1, message), bytes: 1);
        outbox.Finish();
        return outbox.Ended;
    }

    private static async Task<string> Receive(WebSocket client)
    {
        var buffer = new ArrayBufferWriter<byte>();
        while (true)
        {
            var received = await client.ReceiveAsync(buffer.GetMemory(4096), CancellationToken.None);
            buffer.Advance(received.Count);
            if (received.EndOfMessage)
                return Encoding.UTF8.GetString(buffer.WrittenSpan);
        }
    }

    private async Task<MemoryStream> Written()
    {
        var all = new MemoryStream();
        while (_stream.Writes.Reader.TryRead(out var write))
            await all.WriteAsync(write);
        all.Position = 0;
        return all;
    }

    /// <summary>Lets one thing happen in the middle of each write, before it takes the bytes.</summary>
    private sealed class BusyStream : MemoryStream
    {
        internal Queue<Action> Meanwhile { get; set; } = [];

        internal List<string> Writes { get; } = [];

        internal HashSet<byte[]?> Buffers { get; } = [];

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (Meanwhile.TryDequeue(out var happen))
                happen();
            Writes.Add(FeedClient.PayloadsOf(buffer.ToArray()));
            Buffers.Add(MemoryMarshal.TryGetArray(buffer, out var segment) ? segment.Array : null);
            return ValueTask.CompletedTask;
        }
    }

    private sealed class Late : IDeferredMessage
    {
        public Task Ready
        {
            get
            {
                Asked.TrySetResult();
                return Done.Task;
            }
        }

        internal TaskCompletionSource Asked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal TaskCompletionSource Done { get; } = new();

        public bool WritePart(ArrayBufferWriter<byte> output)
        {
            output.Write(Done.Task.IsCompleted ? "late"u8 : "early"u8);
            return false;
        }
    }

    private sealed class Parted(int parts, int length, char first = 'a') : IDeferredMessage
    {
        private int _part;

        public bool WritePart(ArrayBufferWriter<byte> output)
        {
            output.GetSpan(length)[..length].Fill((byte)(first + _part));
            output.Advance(length);
            return ++_part < parts;
        }
    }
}
