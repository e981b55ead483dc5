using System.Net.Sockets;
using AdvoCache.Core;
using Microsoft.Extensions.Logging;

namespace AdvoCache.Log;

/// <summary>The leader's eye on the other nodes: the sessions of one that has joined but has had no link for a while end.</summary>
internal static class NodeWatch
{
    private static readonly TimeSpan AnswersWithin = TimeSpan.FromSeconds(1);

    internal static async Task RunAsync(
        CacheNode node, RaftPeers peers, LeaderTerm leading, NodeOptions options, TimeProvider time, ILogger logger, CancellationToken token)
    {
        var lingerMs = (long)options.SheetLinger.TotalMilliseconds;
        var missedSince = new Dictionary<NodeRun, long>();
        using var timer = new PeriodicTimer(options.NodeLostAfter / 10, time);
        while (await timer.WaitForNextTickAsync(token))
        {
            foreach (var joined in node.Read(0, static (store, _) => store.Nodes.ToArray()))
            {
                if (joined.Run == node.Run || leading.IsLinked(joined.Name))
                {
                    missedSince.Remove(joined.Run);
                    continue;
                }
                if (!missedSince.TryGetValue(joined.Run, out var since))
                    missedSince.Add(joined.Run, since = time.GetTimestamp());
                if (time.GetElapsedTime(since) < options.NodeLostAfter)
                    continue;
                if (await HasEndedAsync(peers, joined.Name, token))
                {
                    logger.NodeLost(joined.Name);
                    await node.SubmitAsync(new LoseNode(joined.Run, lingerMs), SessionId.None).WaitAsync(token);
                }
                else
                {
                    logger.NodeSilent(joined.Name);
                    await node.SubmitAsync(new SuspectNode(joined.Run, lingerMs), SessionId.None).WaitAsync(token);
                }
                missedSince.Remove(joined.Run);
            }
        }
    }

    /// <summary>Whether its process is known to be over: its host answers that nobody listens there, and it has no connection to this node. One that hangs, or is out of reach, says nothing.</summary>
    private static async Task<bool> HasEndedAsync(RaftPeers peers, string name, CancellationToken token)
    {
        if (peers.AddressOf(name) is not { } address)
            return false;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(AnswersWithin);
        try
        {
            using var socket = await UnwatchedSocket.ConnectAsync(address, limit.Token);
            return false;
        }
        catch (SocketException failed)
        {
            return failed.SocketErrorCode == SocketError.ConnectionRefused && !peers.IsConnected(name);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            return false;
        }
    }
}
