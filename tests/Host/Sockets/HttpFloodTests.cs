using System.Net.Sockets;
using System.Text;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Host;

public sealed class HttpFloodTests : IDisposable
{
    private const string Request = "GET /status HTTP/1.1\r\nHost:x\r\n";

    private readonly List<TcpClient> _flooders = [];

    [Fact]
    public async Task A_client_is_answered_amid_pipelined_HTTP_requests_and_not_behind_them()
    {
        using var node = new HostProcess([("ADVO_EVENT_LOOPS", "1")], "--port", "127.0.0.1:0");
        var port = await node.PortAsync();
        await using var client = await TestClient.Connect(new Uri($"ws://127.0.0.1:{port}/ws"));
        var burst = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat(Request + "\r\n", 3000)) + Request + "Connection: close\r\n\r\n");
        while (_flooders.Count < 50)
            _flooders.Add(await Served(port));

        var floods = Task.WhenAll(_flooders.Select(flooder => Task.WhenAll(flooder.GetStream().WriteAsync(burst).AsTask(), flooder.GetStream().CopyToAsync(Stream.Null))));
        for (var asked = 0; asked < 20; asked++)
            await client.Get("k");

        Assert.False(floods.IsCompleted);
    }

    [Fact]
    public async Task A_long_body_is_not_read_to_its_end()
    {
        using var node = new HostProcess([], "--port", "127.0.0.1:0");
        using var connection = new TcpClient("127.0.0.1", await node.PortAsync());
        var chunks = string.Concat(Enumerable.Repeat("1\r\nx\r\n", 3000));

        await connection.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"{Request}Transfer-Encoding: chunked\r\n\r\n{chunks}0\r\n\r\n"));

        // It is closed or reset. Otherwise it would stay open for the next request.
        await Task.WhenAny(connection.GetStream().CopyToAsync(Stream.Null)).WaitAsync(Eventually.DefaultTimeout);
    }

    /// <summary>The framework answers them on the event loop, each with a write of its own, while the node waits for the proof of the secret.</summary>
    [Fact]
    public async Task Few_pings_of_a_stranger_at_the_link_are_answered()
    {
        const int Pings = 20_000;
        using var node = new HostProcess([("ADVO_CLUSTER_SECRET", "the secret of the tests")], "--port", "127.0.0.1:0");
        var port = await node.PortAsync();
        using var connection = new TcpClient("127.0.0.1", port);
        var stream = connection.GetStream();
        await stream.WriteAsync(
            "GET /node HTTP/1.1\r\nHost:x\r\nConnection:Upgrade\r\nUpgrade:websocket\r\nSec-WebSocket-Version:13\r\nSec-WebSocket-Key:AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n"u8.ToArray());
        var status = new byte["HTTP/1.1 101".Length];
        await stream.ReadExactlyAsync(status);
        Assert.Equal("HTTP/1.1 101", Encoding.ASCII.GetString(status));
        byte[] pings = [.. Enumerable.Repeat<byte[]>([0x89, 0x80, 0, 0, 0, 0], Pings).SelectMany(static ping => ping)];
        using var answers = new MemoryStream();

        // It is closed or reset.
        await Task.WhenAny(Task.WhenAll(stream.WriteAsync(pings).AsTask(), stream.CopyToAsync(answers))).WaitAsync(Eventually.DefaultTimeout);

        Assert.InRange(answers.Length, 0, Pings / 10);
    }

    public void Dispose() => _flooders.ForEach(static flooder => flooder.Dispose());

    /// <summary>A connection that the node has begun to read from.</summary>
    private static async Task<TcpClient> Served(int port)
    {
        var connection = new TcpClient("127.0.0.1", port);
        await connection.GetStream().WriteAsync(Encoding.ASCII.GetBytes(Request + "\r\n"));
        await connection.GetStream().ReadExactlyAsync(new byte[1]);
        return connection;
    }
}
