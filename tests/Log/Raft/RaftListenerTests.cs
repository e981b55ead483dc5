using System.Net;
using System.Net.Sockets;
using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Raft;

/// <summary>What strangers can do at the Raft port of n1.</summary>
public sealed class RaftListenerTests : IAsyncLifetime, IDisposable
{
    private readonly ScratchFolder _folder = new();
    private readonly LineLog _lines = new();
    private readonly Socket _port = RaftListener.Bind(new(IPAddress.Loopback, 0));
    private readonly List<TcpClient> _silent = [];
    private readonly RaftListener _listener;

    public RaftListenerTests() => _listener = new(_port, PeersOf("n1"), static (_, connection) => connection.Dispose(), _lines);

    private IPEndPoint Address => (IPEndPoint)_port.LocalEndPoint!;

    public Task InitializeAsync()
    {
        _listener.Start();
        return Task.CompletedTask;
    }

    public async Task DisposeAsync() => await _listener.DisposeAsync();

    public void Dispose()
    {
        _silent.ForEach(static connection => connection.Dispose());
        _port.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_member_gets_in_while_connections_that_say_nothing_wait_for_their_timeouts()
    {
        while (_silent.Count < 100)
        {
            _silent.Add(new());
            await _silent[^1].ConnectAsync(Address);
        }

        await Introduce("n2");

        // The oldest have made room for it, and the others have not waited long.
        Assert.False(_silent[50].Client.Poll(0, SelectMode.SelectRead));
    }

    [Fact]
    public async Task Strangers_of_many_names_make_one_line()
    {
        for (var i = 0; i < 5; i++)
            await Assert.ThrowsAnyAsync<IOException>(() => Introduce($"stranger{i}"));

        await Eventually.Until("it is said", () => _lines.Ids.Count > 0);
        Assert.Single(_lines.Ids);
    }

    private async Task Introduce(string name)
    {
        using var limit = new CancellationTokenSource(Eventually.DefaultTimeout);
        using var socket = await UnwatchedSocket.ConnectAsync(Address, limit.Token);
        await RaftHandshake.InitiateAsync(socket, PeersOf(name), "n1", limit.Token);
    }

    private RaftPeers PeersOf(string name)
    {
        var options = OneOfThree.OptionsOf(name, Directory.CreateDirectory(_folder.Child(name)).FullName);
        return new(MemberDirectory.Open(options), options.Secret);
    }
}
