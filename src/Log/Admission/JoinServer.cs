using System.Net.Sockets;
using AdvoCache.Core;
using Microsoft.Extensions.Logging;

namespace AdvoCache.Log;

/// <summary>
/// What a node does for others that have no log: tells what it is itself, and as the leader
/// lets them in. Letting in is safe because the change that gives the joining node its new incarnation is committed without it, by a
/// majority of nodes in this leader's term: so no later term can hold a vote of its former self, and everything that its former self may
/// have acknowledged is in this leader's log when that change shuts it out, and goes into the state that it gets.
/// </summary>
internal sealed class JoinServer(
    MemberDirectory members, RaftPeers peers, DurableLog log, ReplicatedStore store, LogRetention retention, MembershipChanges changes, Func<bool> isLeading, ILogger logger)
{
    private static readonly TimeSpan ReachedWithin = TimeSpan.FromSeconds(2);

    /// <summary>What this node is, for another one.</summary>
    internal Standing Standing()
    {
        var kind = !members.IsAdmitted ? StandingKind.Empty
            : log.LastEntryIndex == 0 && log.Promises.Term == 0 ? StandingKind.Founding
            : StandingKind.Member;
        return new(kind, isLeading(), log.Promises.Term, log.LastEntryIndex, store.ClusterId, members.Table);
    }

    /// <summary>Gives the other node a new incarnation and the state; makes it a voter when it says that it is ready.</summary>
    internal async Task LetInAsync(LinkSocket link, string name, LeaderTerm term, CancellationToken token)
    {
        var admitted = await changes.AdmitAsync(name, token);
        if (admitted.Problem is { } problem)
        {
            await link.SendAsync(LinkHandshake.Refused(problem), token);
            return;
        }
        // What the node's former self has helped to commit may not be known here to be committed (docs/adr/0055), nor even synced.
        await log.WaitForApplyAsync(log.LastEntryIndex, token);
        await Task.Yield(); // off the socket's thread, on which Raft may wait, and off the applier's
        var (state, entry, entryTerm) = store.BeginCopy();
        using (state)
        {
            retention.Sending(name, entry);
            state.Complete(store.Gate.PassThrough);
            logger.TransferStarted(name, entry);
            await StateTransfer.BeginAsync(link, new(entry, entryTerm, term.Term, admitted.Incarnation), token);
            await StateTransfer.SendAsync(link, state, entry, entryTerm, token);
        }
        await CompleteAsync(link, name, admitted.Incarnation, token);
    }

    /// <summary>Waits until the node says that it takes part, then lets it count.</summary>
    internal async Task CompleteAsync(LinkSocket link, string name, ulong incarnation, CancellationToken token)
    {
        var message = await link.ReceiveAsync(token);
        if (message.IsEmpty || (LinkMessage)message.Span[0] != LinkMessage.Ready)
            return;
        if ((await ReachAsync(name, token) ?? await changes.PromoteAsync(name, incarnation, token)) is { } problem)
        {
            await link.SendAsync(LinkHandshake.Refused(problem), token);
            return;
        }
        logger.Joined(name);
        await link.SendAsync(new[] { (byte)LinkMessage.Done }, token);
    }

    /// <summary>
    /// Why this node gets through to no Raft port of the other, or null. Entries go there: a voter that takes none can cost the cluster its majority, and without one the members,
    /// whose addresses may be what is wrong, cannot be changed any more.
    /// </summary>
    private async Task<string?> ReachAsync(string name, CancellationToken token)
    {
        if (members.Table.Find(name) is not { } member || peers.AddressOf(name) is not { } address)
            return null; // The change will be refused.
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(ReachedWithin);
        try
        {
            using var socket = await UnwatchedSocket.ConnectAsync(address, limit.Token);
            await RaftHandshake.InitiateAsync(socket, peers, name, limit.Token);
            return null;
        }
        catch (Exception failed) when (failed is SocketException or IOException || (failed is OperationCanceledException && !token.IsCancellationRequested))
        {
            var reason = failed is OperationCanceledException ? "no answer" : failed.Message;
            return $"{members.Name} does not reach its Raft port at {member.RaftAddress} ({reason}): open the way, or correct the address (POST /members)";
        }
    }
}
