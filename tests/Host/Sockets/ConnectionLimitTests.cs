using System.Net.Sockets;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Host;

public sealed class ConnectionLimitTests : IDisposable
{
    private readonly List<TcpClient> _silent = [];

    [Fact]
    public async Task Connections_that_say_nothing_neither_keep_others_out_nor_take_all_files()
    {
        using var node = new HostProcess(["sh", "-c", "ulimit -n 600; exec \"$0\" \"$@\"", .. HostProgram.Command], [("ADVO_PORT", "127.0.0.1:0")]);
        var port = await node.PortAsync();
        await using var early = await TestClient.Connect(new Uri($"ws://127.0.0.1:{port}/ws"));

        while (_silent.Count < 700)
            _silent.Add(new("127.0.0.1", port));

        Assert.Equal(0, (await HostProcess.RunAsync("healthcheck", "--port", $":{port}")).ExitCode);
        Assert.Equal("not_open", (await early.Get("k")).Text("code"));
        Assert.Contains(node.Output, line => line.Contains("this node takes only 24 clients", StringComparison.Ordinal));
        Assert.DoesNotContain(node.Output, line => line.Contains("Exception", StringComparison.Ordinal));
    }

    public void Dispose() => _silent.ForEach(static connection => connection.Dispose());
}
