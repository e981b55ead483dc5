using System.Net.WebSockets;
using AdvoCache.Client.Wire;

namespace AdvoCache.Tests.Client.Wire;

/// <summary>What is written is judged by the WebSocket of .NET.</summary>
public sealed class SharedStreamTests
{
    [Fact]
    public async Task Messages_of_every_length_leave_whole_and_in_one_write()
    {
        var random = new Random(1);
        List<byte[]> messages = [.. Enumerable.Range(0, 200).Concat([65_535, 65_536, 1_000_003, 1]).Select(length => random.GetItems("abcdefg"u8, length))];
        using var line = new Line(Task.CompletedTask);
        using var stream = new SharedStream(line);

        await stream.WriteMessagesAsync(messages, CancellationToken.None);

        Assert.Equal(1, line.Writes);
        line.Position = 0;
        using var server = WebSocket.CreateFromStream(line, new() { IsServer = true });
        var buffer = new byte[line.Length];
        foreach (var message in messages)
        {
            var got = await server.ReceiveAsync(buffer, CancellationToken.None);
            Assert.True(got is { EndOfMessage: true, MessageType: WebSocketMessageType.Text });
            Assert.Equal(message, buffer[..got.Count]);
        }
        Assert.Equal(line.Length, line.Position);
    }

    /// <summary>Over several draws. Two masks of a thousand are alike by chance in one run of 8,600, three pairs next to never.</summary>
    [Fact]
    public void Equal_messages_have_other_masks()
    {
        var (writer, frames, seen) = (new TextFrames(), new byte[4 * 7], new HashSet<string>());
        for (var write = 0; write < 250; write++)
        {
            Assert.Equal(frames.Length, writer.Write([[1], [1], [1], [1]], frames));
            seen.UnionWith(frames.Chunk(7).Select(Convert.ToHexString));
        }
        Assert.InRange(seen.Count, 998, 1_000);
    }

    /// <summary>Its receiver or its keep-alive may end a connection just when a lock is asked for or freed on it.</summary>
    [Fact]
    public async Task A_write_behind_an_abort_fails_as_on_any_broken_connection()
    {
        using var stream = new SharedStream(new MemoryStream());
        using var client = WebSocket.CreateFromStream(stream, new());

        client.Abort();

        await Assert.ThrowsAsync<IOException>(() => stream.WriteMessagesAsync([[1]], CancellationToken.None).AsTask());
    }

    [Fact]
    public async Task A_goodbye_is_one_write_behind_the_one_under_way_and_the_last()
    {
        var taken = new TaskCompletionSource();
        using var line = new Line(taken.Task);
        using var stream = new SharedStream(line);
        using var client = WebSocket.CreateFromStream(stream, new());
        var before = stream.WriteMessagesAsync([[1]], CancellationToken.None).AsTask();
        var goodbye = client.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, CancellationToken.None);
        Assert.Equal(1, line.Writes);

        taken.SetResult();

        await Task.WhenAll(before, goodbye);
        await Assert.ThrowsAsync<IOException>(() => stream.WriteMessagesAsync([[1]], CancellationToken.None).AsTask());
        Assert.Equal(2, line.Writes);
    }

    private sealed class Line(Task taken) : MemoryStream
    {
        internal int Writes { get; private set; }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Writes++;
            Write(buffer.Span);
            return new(taken);
        }
    }
}
