using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace AdvoCache.Log;

/// <summary>
/// The Raft port. Only nodes that proved themselves are served, each connection by a thread of its own. It goes on accepting whatever happens to single
/// connections or for want of file descriptors, because a node whose Raft port is deaf holds up the cluster.
/// </summary>
internal sealed class RaftListener(Socket port, RaftPeers peers, Action<string, RaftConnection> serve, ILogger logger) : IAsyncDisposable
{
    private const int Backlog = 128;

    /// <summary>What strangers may keep open at once before they have proved themselves. The oldest makes room for the next, which may be a member.</summary>
    private const int MaxHandshakes = 64;

    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AcceptAgainAfter = TimeSpan.FromMilliseconds(50);

    /// <summary>It holds nothing that needs disposing, and handshakes may still use it when the listener has stopped.</summary>
    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentDictionary<RaftConnection, Task> _served = new();
    private readonly RecentLines _said = new();
    private Task _accepting = Task.CompletedTask;

    /// <summary>Takes the port. It stays closed to everybody until the listener starts.</summary>
    /// <exception cref="SocketException">The port is taken, or the like.</exception>
    internal static Socket Bind(IPEndPoint endPoint)
    {
        var port = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        if (endPoint.Address.Equals(IPAddress.IPv6Any))
            port.DualMode = true;
        port.Bind(endPoint);
        return port;
    }

    internal void Start()
    {
        port.Listen(Backlog);
        _accepting = AcceptAllAsync();
    }

    /// <summary>Accepts nobody any more, and ends the connections that were accepted.</summary>
    internal async Task StopAsync()
    {
        await _stopping.CancelAsync();
        port.Dispose();
        await _accepting;
        foreach (var connection in _served.Keys)
            connection.Dispose();
    }

    /// <summary>Completes when nobody is being served any more.</summary>
    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await Task.WhenAll(_served.Values);
    }

    private async Task AcceptAllAsync()
    {
        List<(Task Done, CancellationTokenSource Displaced)> handshakes = [];
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                var socket = new UnwatchedSocket(await port.AcceptAsync(_stopping.Token));
                handshakes.RemoveAll(static handshake => handshake.Done.IsCompleted);
                if (handshakes.Count == MaxHandshakes)
                {
                    await handshakes[0].Displaced.CancelAsync();
                    handshakes.RemoveAt(0);
                }
                var displaced = new CancellationTokenSource();
                handshakes.Add((IntroduceAsync(socket, displaced.Token), displaced));
            }
            catch (Exception end) when (end is OperationCanceledException or ObjectDisposedException)
            {
                return;
            }
            catch (SocketException failed)
            {
                logger.RaftAcceptFailed(failed.Message);
                await Task.Delay(AcceptAgainAfter, CancellationToken.None);
            }
        }
    }

    private async Task IntroduceAsync(UnwatchedSocket socket, CancellationToken displaced)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token, displaced);
        limit.CancelAfter(HandshakeTimeout);
        try
        {
            var (name, incarnation, refusal) = await RaftHandshake.AcceptAsync(socket, peers, limit.Token);
            if (refusal is null)
            {
                Serve(name, incarnation, new(socket));
                return;
            }
            // A stranger chooses its name and a part of the reason.
            if (_said.IsNews(peers.Find(name) is null ? "" : name, what: ""))
                logger.RaftConnectionRefused(name, refusal);
        }
        catch (Exception end) when (end is IOException or SocketException or OperationCanceledException or ObjectDisposedException)
        {
            // A stranger that said nothing, or a node that went away.
        }
        socket.Dispose();
    }

    private void Serve(string name, ulong incarnation, RaftConnection connection)
    {
        if (!peers.TryTrack(name, incarnation, connection))
            return;
        var serving = new Task(() => serve(name, connection), TaskCreationOptions.LongRunning);
        _served[connection] = serving;
        _ = serving.ContinueWith(_ => _served.TryRemove(connection, out var _), TaskScheduler.Default);
        serving.Start(TaskScheduler.Default);
        if (_stopping.IsCancellationRequested)
            connection.Dispose();
    }
}
