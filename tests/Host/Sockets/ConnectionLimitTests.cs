using System.Net.Sockets;
using System.Net.WebSockets;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Host;

public sealed class ConnectionLimitTests : IDisposable
{
    private readonly List<IDisposable> _silent = [];

    [Fact]
    public async Task Connections_that_say_nothing_neither_keep_others_out_nor_take_all_files()
    {
        using var node = new HostProcess(["sh", "-c", "ulimit -n 600; exec \"$0\" \"$@\"", .. HostProgram.Command], [("ADVO_PORT", "127.0.0.1:0")]);
        var port = await node.PortAsync();
        await using var early = await TestClient.Connect(new Uri($"ws://127.0.0.1:{port}/ws"));

        while (_silent.Count < 700)
            _silent.Add(new TcpClient("127.0.0.1", port));

        Assert.Equal(0, (await HostProcess.RunAsync("healthcheck", "--port", $":{port}")).ExitCode);
        Assert.Equal("not_open", (await early.Get("k")).Text("code"));
        Assert.Contains(node.Output, line => line.Contains("this node takes only 24 clients", StringComparison.Ordinal));
        Assert.DoesNotContain(node.Output, line => line.Contains("Exception", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Links_that_prove_nothing_keep_no_place()
    {
        using var node = new HostProcess([("ADVO_CLUSTER_SECRET", "sixteen-or-more-characters")], "--port", "127.0.0.1:0", "--max-connections", "1");
        var port = await node.PortAsync();

        while (_silent.Count < 100)
        {
            var link = new ClientWebSocket();
            _silent.Add(link);
            await link.ConnectAsync(new($"ws://127.0.0.1:{port}/node"), default);
        }

        Assert.Equal(0, (await HostProcess.RunAsync("healthcheck", "--port", $":{port}")).ExitCode);
    }

    public void Dispose() => _silent.ForEach(static connection => connection.Dispose());
}
