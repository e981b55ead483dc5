using System.Buffers;
using System.Buffers.Binary;
using System.Net.WebSockets;
using System.Runtime.InteropServices;
using System.Text;
using AdvoCache.Host.Connections;
using AdvoCache.Host.Frames;
using Microsoft.Extensions.Time.Testing;
using static AdvoCache.Tests.Host.Frames.ClientFrames;

namespace AdvoCache.Tests.Host.Frames;

/// <summary>Whatever a client sends, in whatever pieces it arrives: the reader finds in it what the framework's parser finds.</summary>
public sealed class FrameReaderTests
{
    private const int Rounds = 1500;

    private static MessageLimit Unlimited => new(long.MaxValue, TimeProvider.System);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Messages_are_what_the_frameworks_parser_reads(int seed)
    {
        var random = new Random(seed);
        for (var round = 0; round < Rounds; round++)
            await AssertAgrees([.. AnyMessages(random).SelectMany(static frame => frame)], random, $"seed {seed}, round {round}");
    }

    [Theory]
    [InlineData(11)]
    [InlineData(12)]
    public async Task Damaged_frames_are_refused_as_by_the_frameworks_parser(int seed)
    {
        var random = new Random(seed);
        for (var round = 0; round < Rounds; round++)
        {
            var frames = AnyMessages(random);
            var damaged = frames[random.Next(frames.Count)];
            damaged[random.Next(Math.Min(damaged.Length, 4))] ^= (byte)(1 << random.Next(8));
            // The framework judges a header once it is whole, the reader as soon as it can: let it come to its end.
            await AssertAgrees([.. frames.SelectMany(static frame => frame), .. new byte[200]], random, $"seed {seed}, round {round}");
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_message_over_the_limit_is_told_and_skipped(int parts)
    {
        byte[] sent =
        [
            .. Frame(Last | Text, "before"),
            .. Enumerable.Range(0, parts).SelectMany(part => Frame((part == parts - 1 ? Last : 0) | (part == 0 ? Text : Continuation), new string('x', 30_000))),
            .. Frame(Last | Text, "behind"),
            .. Goodbye(1000),
        ];
        var (reader, _, _) = Reader(sent, new(1), maxMessageBytes: 29_999);
        Assert.Equal(Received.Message, await reader.ReceiveAsync());
        Assert.Equal("before", Encoding.UTF8.GetString(reader.Message.Span));
        Assert.Equal(Received.TooLarge, await reader.ReceiveAsync());
        Assert.Equal(Received.Message, await reader.ReceiveAsync());
        Assert.Equal("behind", Encoding.UTF8.GetString(reader.Message.Span));
        Assert.Equal(Received.Goodbye, await reader.ReceiveAsync());
    }

    [Fact]
    public async Task A_part_of_any_length_is_over_the_limit()
    {
        byte[] endless = [Last | Continuation, 0x80 | 127, 0x7F, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 1, 2, 3, 4];
        var (reader, _, _) = Reader([.. Frame(Text, "a"), .. endless, .. new byte[100_000]], new(1), maxMessageBytes: 1000);
        Assert.Equal(Received.TooLarge, await reader.ReceiveAsync());
        Assert.Equal(Received.Gone, await reader.ReceiveAsync());
    }

    [Fact]
    public async Task Of_a_message_over_the_limit_nothing_is_left()
    {
        byte[] sent = [.. Frame(Text, "a"), .. Frame(Last | Continuation, new string('x', 2000)), .. Frame(Text, "b"), .. Frame(Last | Continuation, "c")];
        var (reader, _, _) = Reader(sent, new(1), maxMessageBytes: 1000);
        Assert.Equal(Received.TooLarge, await reader.ReceiveAsync());
        Assert.Equal(Received.Message, await reader.ReceiveAsync());
        Assert.Equal("bc", Encoding.UTF8.GetString(reader.Message.Span));
    }

    [Fact]
    public async Task Text_that_is_no_UTF8_is_a_breach_and_binary_is_not()
    {
        byte[] notText = [(byte)'a', 0xC3];
        var (reader, _, _) = Reader([.. Frame(Last | Binary, notText), .. Frame(Last | Text, notText), .. Frame(Last | Text, "more")], new(1));
        Assert.Equal(Received.Message, await reader.ReceiveAsync());
        Assert.Equal(notText, reader.Message.ToArray());
        Assert.Equal(Received.Gone, await reader.ReceiveAsync());
        Assert.Equal((ushort?)1007, reader.Breach);
        Assert.Equal(Received.Gone, await reader.ReceiveAsync());
    }

    [Fact]
    public async Task What_follows_a_breach_is_read_away()
    {
        var (reader, _, client) = Reader([.. Frame(Last | 5, "?"), .. new byte[100_000]], new(1));
        Assert.Equal(Received.Gone, await reader.ReceiveAsync());
        Assert.Equal((ushort?)1002, reader.Breach);
        await reader.SkipRestAsync();
        Assert.True(client.IsRead);
    }

    [Fact]
    public async Task What_was_read_with_the_handshake_comes_first()
    {
        var outbox = new Outbox(Stream.Null, new OutboxWriters(), new(long.MaxValue), static () => { });
        var all = Enumerable.Range(0, 500).SelectMany(static at => Frame(Last | Text, $"message {at}")).ToArray();
        var reader = new FrameReader(new ClientBytes(all[5000..], new(1)), all.AsSpan(0, 5000), int.MaxValue, Unlimited, new(), outbox, new(outbox, static () => { }));
        for (var at = 0; at < 500; at++)
        {
            Assert.Equal(Received.Message, await reader.ReceiveAsync());
            Assert.Equal($"message {at}", Encoding.UTF8.GetString(reader.Message.Span));
        }
        Assert.Equal(Received.Gone, await reader.ReceiveAsync());
    }

    /// <summary>Also one in parts, whose length nobody knows before its end.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(20)]
    public async Task A_large_message_waits_for_room_and_a_small_one_does_not(int parts)
    {
        const int MaxBytes = 200_000;
        var limit = new MessageLimit(MaxBytes, TimeProvider.System);
        byte[] large =
        [
            .. Enumerable.Range(0, parts).SelectMany(part => Frame((part == parts - 1 ? Last : 0) | (part == 0 ? Text : Continuation), new string('x', MaxBytes / parts))),
        ];
        var (first, _, _) = Reader(large, new(1), MaxBytes, limit);
        var (second, _, _) = Reader(large, new(2), MaxBytes, limit);
        var (third, _, _) = Reader(large, new(3), MaxBytes, limit);
        var (small, _, _) = Reader(Frame(Last | Text, new string('x', MessageLimit.LittleBytes)), new(4), MaxBytes, limit);

        Assert.Equal(Received.Message, await first.ReceiveAsync());
        var waiting = second.ReceiveAsync().AsTask();
        Assert.Equal(Received.Message, await small.ReceiveAsync());
        Assert.False(waiting.IsCompleted);
        first.Forget();
        Assert.Equal(Received.Message, await waiting);
        Assert.Equal(MaxBytes, second.Message.Length);

        waiting = third.ReceiveAsync().AsTask();
        Assert.False(waiting.IsCompleted);
        second.Dispose();
        Assert.Equal(Received.Message, await waiting);
    }

    [Fact]
    public async Task A_message_that_finds_no_room_in_time_is_told_and_skipped()
    {
        var time = new FakeTimeProvider();
        var limit = new MessageLimit(100_000, time);
        var (first, _, _) = Reader(Frame(Last | Text, new string('x', 100_000)), new(1), limit: limit);
        var (second, _, _) = Reader([.. Frame(Last | Text, new string('x', 70_000)), .. Frame(Last | Text, "behind")], new(2), limit: limit);
        Assert.Equal(Received.Message, await first.ReceiveAsync());
        var waiting = second.ReceiveAsync().AsTask();
        time.Advance(MessageLimit.Patience);
        Assert.Equal(Received.NoRoom, await waiting);
        Assert.Equal(Received.Message, await second.ReceiveAsync());
        Assert.Equal("behind", Encoding.UTF8.GetString(second.Message.Span));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Clients_that_send_long_messages_one_after_the_other_need_one_buffer(bool forgets)
    {
        var buffers = new PartBuffers();
        var arrays = new HashSet<byte[]?>();
        foreach (var letter in "abc")
        {
            var text = new string(letter, 30_000);
            var (reader, _, _) = Reader(Frame(Last | Text, text), new(1), buffers: buffers);
            Assert.Equal(Received.Message, await reader.ReceiveAsync());
            Assert.Equal(text, Encoding.UTF8.GetString(reader.Message.Span));
            Assert.True(MemoryMarshal.TryGetArray(reader.Message, out var bytes));
            arrays.Add(bytes.Array);
            if (forgets)
                reader.Forget();
            else
                Assert.Equal(Received.Gone, await reader.ReceiveAsync());
        }
        Assert.Single(arrays);
    }

    /// <summary>Or one tenant's value would be stored for another. Each client's message is looked at after the others have read theirs.</summary>
    [Fact]
    public async Task A_message_is_its_clients_alone_until_the_next_is_asked_for()
    {
        const int Messages = 200;
        const int MaxBytes = 80_000;
        var random = new Random(1);
        var buffers = new PartBuffers();
        var clients = "abc".Select(letter =>
        {
            string[] texts = [.. Enumerable.Range(0, Messages).Select(_ => new string(letter, random.Next(random.Next(2) == 0 ? 20_000 : 100_000)))];
            return (Texts: texts, Reader([.. texts.SelectMany(InFrames)], random, MaxBytes, buffers: buffers).Reader);
        }).ToArray();

        for (var message = 0; message < Messages; message++)
        {
            foreach (var (texts, reader) in clients)
                Assert.Equal(texts[message].Length > MaxBytes ? Received.TooLarge : Received.Message, await reader.ReceiveAsync());
            foreach (var (texts, reader) in clients.Where(client => client.Texts[message].Length <= MaxBytes))
            {
                Assert.Equal(texts[message], Encoding.UTF8.GetString(reader.Message.Span));
                if (random.Next(2) == 0)
                    reader.Forget();
            }
        }

        byte[] InFrames(string text)
            => random.Next(2 * text.Length) is var cut && cut < text.Length ? [.. Frame(Text, text[..cut]), .. Frame(Last | Continuation, text[cut..])] : Frame(Last | Text, text);
    }

    private static async Task AssertAgrees(byte[] sent, Random random, string what)
    {
        var expected = await ByFramework(new(sent, random));
        var found = await ByReader(sent, random);
        // The framework notices bad text in the midst of a message, the reader at its end; before that comes what else is wrong.
        var isBadText = expected.End == "broken 1007";
        Assert.True(expected.End == found.End || (isBadText && !found.End.StartsWith("goodbye", StringComparison.Ordinal)), $"{what}: ended with {found.End} instead of {expected.End}");
        Assert.True(expected.Messages.Count == found.Messages.Count, $"{what}: {found.Messages.Count} messages instead of {expected.Messages.Count}");
        Assert.All(expected.Messages.Zip(found.Messages), pair => Assert.True(pair.First.AsSpan().SequenceEqual(pair.Second), what));
        Assert.True(isBadText || expected.Pongs.AsSpan().SequenceEqual(found.Pongs), $"{what}: other pongs");
    }

    private static async Task<Heard> ByReader(byte[] sent, Random random)
    {
        var (reader, outbox, client) = Reader(sent, random);
        var messages = new List<byte[]>();
        Received received;
        while ((received = await reader.ReceiveAsync()) == Received.Message)
            messages.Add(reader.Message.ToArray());
        outbox.Finish();
        await outbox.Ended;
        var end = (received, reader.Breach) switch
        {
            (Received.Goodbye, _) => $"goodbye {reader.GoodbyeCode}",
            (_, { } breach) => $"broken {breach}",
            _ => "gone",
        };
        return new(messages, client.Written.ToArray(), end);
    }

    private static async Task<Heard> ByFramework(ClientBytes client)
    {
        using var socket = WebSocket.CreateFromStream(client, isServer: true, subProtocol: null, keepAliveInterval: Timeout.InfiniteTimeSpan);
        var messages = new List<byte[]>();
        var message = new ArrayBufferWriter<byte>();
        try
        {
            while (true)
            {
                var part = await socket.ReceiveAsync(message.GetMemory(1), CancellationToken.None);
                if (part.MessageType == WebSocketMessageType.Close)
                    return new(messages, client.Written.ToArray(), $"goodbye {(int)socket.CloseStatus!}");
                message.Advance(part.Count);
                if (!part.EndOfMessage)
                    continue;
                messages.Add(message.WrittenSpan.ToArray());
                message.ResetWrittenCount();
            }
        }
        catch (WebSocketException)
        {
            // A breach is answered with a close frame, whose code is its last two bytes.
            var written = client.Written.ToArray();
            return written.AsSpan() is [.., 0x88, 2, _, _]
                ? new(messages, written[..^4], $"broken {BinaryPrimitives.ReadUInt16BigEndian(written.AsSpan()[^2..])}")
                : new(messages, written, "gone");
        }
    }

    private static (FrameReader Reader, Outbox Outbox, ClientBytes Client) Reader(
        byte[] sent, Random random, int maxMessageBytes = int.MaxValue, MessageLimit? limit = null, PartBuffers? buffers = null)
    {
        var client = new ClientBytes(sent, random);
        var outbox = new Outbox(client, new OutboxWriters(), new(long.MaxValue), static () => { });
        return (new(client, [], maxMessageBytes, limit ?? Unlimited, buffers ?? new(), outbox, new(outbox, static () => { })), outbox, client);
    }

    /// <param name="Messages">Their payloads.</param>
    /// <param name="Pongs">All frames that were sent back, but for the close frame that answers a breach.</param>
    /// <param name="End">How the connection ended.</param>
    private sealed record Heard(List<byte[]> Messages, byte[] Pongs, string End);
}
