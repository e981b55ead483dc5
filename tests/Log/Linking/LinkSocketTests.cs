using System.Buffers;
using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Linking;

public sealed class LinkSocketTests
{
    /// <summary>The kernel of a node that hangs takes connections for it. Whoever waited for more would wait as long as that node hangs.</summary>
    [Fact]
    public async Task A_node_that_answers_nothing_cannot_be_reached()
    {
        using var hanging = new TcpListener(IPAddress.Loopback, 0);
        hanging.Start();
        var address = new Uri($"ws://{hanging.LocalEndpoint}/node");

        var opening = LinkSocket.OpenAsync(address, new(LinkPurpose.Fetch, "n1", 0, 1), new byte[16], CancellationToken.None);

        await Assert.ThrowsAsync<WebSocketException>(() => opening.WaitAsync(Eventually.DefaultTimeout));
    }

    /// <summary>The close reads on then, and would keep all that comes within a second.</summary>
    [Fact]
    public async Task No_long_message_is_taken_from_a_stranger_also_behind_its_refusal()
    {
        using var limit = new CancellationTokenSource(Eventually.DefaultTimeout);
        var ends = await LinkPair.OpenAsync();
        using LinkSocket node = ends.Leader, stranger = ends.Follower;
        node.IsProven = false;
        await stranger.SendAsync(new byte[1], limit.Token);
        await stranger.SendAsync(new byte[2048], limit.Token);

        Assert.Null(await LinkHandshake.AcceptAsync(node, new byte[16], limit.Token));
        await Assert.ThrowsAsync<InvalidDataException>(async () => await node.ReceiveAsync(limit.Token));
    }

    /// <summary>The first is more than the sockets hold, so it is under way until the other end receives.</summary>
    [Fact]
    public async Task A_messages_buffer_serves_another_only_when_it_is_sent()
    {
        using var limit = new CancellationTokenSource(Eventually.DefaultTimeout);
        var ends = await LinkPair.OpenAsync();
        using LinkSocket sender = ends.Leader, receiver = ends.Follower;
        var first = sender.Begin(LinkMessage.Touches);
        first.Write(new byte[32 * 1024 * 1024]);
        var sending = sender.SendAsync(first, limit.Token);

        Assert.NotSame(first, sender.Begin(LinkMessage.Term));
        await receiver.ReceiveAsync(limit.Token);
        await sending;

        var next = sender.Begin(LinkMessage.AskTerm);
        Assert.Same(first, next);
        Assert.Equal([(byte)LinkMessage.AskTerm], next.WrittenSpan.ToArray());
        Assert.NotSame(first, sender.Begin(LinkMessage.Term));
    }
}
