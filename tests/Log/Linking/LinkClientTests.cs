using System.Buffers;
using System.Net;
using AdvoCache.Core;
using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Linking;

/// <summary>A follower's link to a leader that the test plays.</summary>
public sealed class LinkClientTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly ScratchFolder _folder = new();
    private readonly HttpListener _listener = new();
    private readonly CancellationTokenSource _end = new(Patience);
    private readonly Uri _address;

    public LinkClientTests()
    {
        var port = FreePorts.Take();
        _address = new($"ws://127.0.0.1:{port}/node");
        _listener.Prefixes.Add($"http://127.0.0.1:{port}/");
        _listener.Start();
    }

    public void Dispose()
    {
        _listener.Close();
        _end.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task The_leader_is_told_what_the_follower_has()
    {
        var gossip = new GossipSet();
        gossip.Add(new(1, 2));
        var (leader, follower) = await LinkAsync(gossip);
        var gossiping = follower.GossipAsync(_end.Token);

        var message = await leader.ReceiveAsync(_end.Token);

        Assert.Equal(LinkMessage.Gossip, (LinkMessage)message.Span[0]);
        Assert.Equal(new(1, 2), Fingerprint.Read(message.Span[1..]));
        await EndAsync(leader, follower, gossiping);
    }

    [Fact]
    public async Task A_read_that_the_leader_leaves_unanswered_ends_with_its_token()
    {
        var (leader, follower) = await LinkAsync(new());
        var reading = follower.ConfirmReadAsync(_end.Token).AsTask();

        Assert.Equal(LinkMessage.ConfirmRead, (LinkMessage)(await leader.ReceiveAsync(_end.Token)).Span[0]);

        await EndAsync(leader, follower, reading.WaitAsync(Patience));
    }

    private async Task<(LinkSocket Leader, LinkClient Follower)> LinkAsync(GossipSet gossip)
    {
        var options = OneOfThree.OptionsOf("n1", _folder.Path);
        var opening = LinkSocket.OpenAsync(_address, new(LinkPurpose.Follow, "n1", 0, 1), options.Secret, _end.Token);
        var context = await _listener.GetContextAsync();
        var leader = new LinkSocket((await context.AcceptWebSocketAsync(subProtocol: null)).WebSocket);
        Assert.NotNull(await LinkHandshake.AcceptAsync(leader, options.Secret, _end.Token));
        await leader.SendAsync(Welcome(), _end.Token);
        return (leader, await LinkClient.OpenAsync(await opening, new(), MemberDirectory.Open(options), new(TimeProvider.System), static () => 1, gossip, _end.Token));
    }

    private static ReadOnlyMemory<byte> Welcome()
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new ByteWriter(output);
        writer.Byte((byte)LinkMessage.Welcome);
        writer.Signed(1);
        writer.Signed(1);
        writer.Signed(0);
        return output.WrittenMemory;
    }

    private async Task EndAsync(LinkSocket leader, LinkClient follower, Task cancelled)
    {
        await _end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        await follower.DisposeAsync();
        leader.Dispose();
    }
}
