using System.Net;
using System.Net.Sockets;
using AdvoCache.Host.Connections;
using AdvoCache.Log;
using AdvoCache.Tests.Host.Fanout;

namespace AdvoCache.Tests.Host.Connections;

public sealed class WriteGroupTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task What_is_queued_after_an_outbox_was_added_follows_it()
    {
        var (client, group) = (new FeedClient(), new WriteGroup());
        client.Outbox.Text("a"u8);
        group.Add(client.Outbox);
        client.Answer("b");
        group.Add(client.Outbox);
        Assert.False(client.HasMore);
        group.Write();
        Assert.Equal(["a", "b"], [await client.Next(), await client.Next()]);
        Assert.False(client.HasMore);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(5)]
    public async Task An_outbox_writes_what_a_group_has_not_sent(int sent)
    {
        var client = new FeedClient();
        client.Outbox.Text("abcd"u8);
        Assert.True(client.Outbox.TryBeginHere());
        var rest = client.Outbox.Begun.Bytes[sent..].ToArray();
        client.Outbox.Write(sent);
        Assert.Equal(rest, await client.NextBytes());
        Assert.False(client.HasMore);
    }

    [Fact]
    public void Before_each_whole_part_those_before_it_are_written_and_no_others()
    {
        var clients = Enumerable.Range(0, 7).Select(static _ => new FeedClient()).ToArray();
        var written = new List<int>();
        var group = new WriteGroup(atOnce: 2, beforePart: () => written.Add(clients.Count(static client => client.HasMore)));
        foreach (var client in clients)
        {
            client.Outbox.Text("a"u8);
            group.Add(client.Outbox);
        }
        group.Write();
        Assert.Equal([0, 2, 4], written);
        Assert.All(clients, static client => Assert.True(client.HasMore));
    }

    /// <summary>They are sent far more than a socket holds, so at some time it does not take a group's send.</summary>
    [Fact]
    public async Task Clients_that_read_late_get_every_byte_once()
    {
        const int Messages = 2_000;
        const int Length = 997;
        using var loops = new EventLoops(1);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var clients = new List<(Outbox Outbox, Stream Near, NetworkStream Far)>();
        for (var number = 0; number < 3; number++)
        {
            var far = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await far.ConnectAsync(listener.LocalEndpoint);
            var near = await listener.AcceptSocketAsync();
            near.SendBufferSize = 64 * 1024;
            var stream = loops.StreamOf(near);
            clients.Add((new(stream, new OutboxWriters(), new(long.MaxValue), static () => { }), stream, new(far, ownsSocket: true)));
        }

        var (group, random, expected) = (new WriteGroup(), new Random(1), clients.Select(static _ => new List<byte>()).ToArray());
        var message = new byte[Length];
        for (var count = 0; count < Messages; count++)
        {
            foreach (var (number, client) in clients.Index())
            {
                random.NextBytes(message);
                expected[number].AddRange([0x81, 126, Length >> 8, Length & 0xFF, .. message]);
                client.Outbox.Text(message);
                group.Add(client.Outbox);
            }
            group.Write();
        }

        foreach (var (number, (outbox, near, far)) in clients.Index())
        {
            var arrived = new byte[expected[number].Count];
            outbox.Finish();
            await far.ReadExactlyAsync(arrived).AsTask().WaitAsync(Patience);
            Assert.True(arrived.AsSpan().SequenceEqual([.. expected[number]]));
            await outbox.Ended.WaitAsync(Patience);
            await near.DisposeAsync();
            Assert.Equal(0, await far.ReadAsync(arrived).AsTask().WaitAsync(Patience));
            await far.DisposeAsync();
        }
    }
}
