using System.Buffers;
using AdvoCache.Core;
using Microsoft.Extensions.Logging;

namespace AdvoCache.Log;

/// <summary>The leader's side of one follower's link: takes its parcels, confirms its reads, hears its term, notes what it knows of the members, gossips.</summary>
internal sealed class FollowerSession(LinkSocket link, LeaderTerm term, LinkIntroduction follower, RaftPeers peers, GossipSet gossip)
{
    private readonly GossipLink _gossip = new(gossip, link);

    internal async Task RunAsync(ILogger logger, CancellationToken token)
    {
        var lastNumber = term.Welcome(link, follower.LinkId, follower.Name);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(token);
        try
        {
            await link.SendAsync(Welcome(lastNumber), token);
            term.Poll.Add(link, follower.Name);
            _ = GossipAsync(ended.Token);
            while (true)
            {
                var message = await link.ReceiveAsync(token);
                if (message.IsEmpty)
                    return;
                if (peers.RefusalOf(follower.Name, follower.Incarnation) is { } refusal)
                {
                    await link.SendAsync(LinkHandshake.Refused(refusal), token);
                    return;
                }
                if (!Handle(message, logger, token))
                    return;
            }
        }
        finally
        {
            term.Poll.Remove(link);
            term.Leave(link, follower.Name);
            await ended.CancelAsync();
        }
    }

    private bool Handle(ReadOnlyMemory<byte> message, ILogger logger, CancellationToken token)
    {
        var reader = new ByteReader(message);
        switch ((LinkMessage)reader.Byte())
        {
            case LinkMessage.Parcel:
                var number = reader.NonNegative();
                var parcel = message[reader.Position..];
                return !reader.Failed
                    && EntryReader.TryCountParcel(parcel, out var commands)
                    && term.TryTake(link, follower.LinkId, number, new(parcel.Span, commands));
            case LinkMessage.ConfirmRead:
                var request = reader.Unsigned();
                term.TakeTouches(reader.Bytes());
                var followersTerm = reader.Signed();
                if (!reader.Failed)
                    _ = ConfirmAsync(request, followersTerm, logger, token);
                return !reader.Failed;
            case LinkMessage.Term:
                var told = reader.Signed();
                return !reader.Failed && term.Poll.TryHear(link, told);
            case LinkMessage.Touches:
                term.TakeTouches(reader.Bytes());
                return !reader.Failed;
            case LinkMessage.Knows:
                var (now, membersSeen) = (new Moment(reader.Signed()), new LogIndex(reader.Signed()));
                if (!reader.Failed)
                    term.NoteKnows(follower.Name, now, membersSeen);
                return !reader.Failed;
            case LinkMessage.Gossip:
                _gossip.Take(message.Span);
                return true;
            default:
                logger.LinkRefused("a message of an unknown kind; do all nodes run the same version?");
                return false;
        }
    }

    private async Task ConfirmAsync(ulong request, long followersTerm, ILogger logger, CancellationToken token)
    {
        long entry;
        try
        {
            entry = await term.ConfirmReadAsync(follower.Name, followersTerm, token);
        }
        catch (Exception failed) when (failed is not OutOfMemoryException)
        {
            entry = -1;
        }
        try
        {
            await link.SendAsync(ReadConfirmed(request, entry), token);
        }
        catch (Exception end) when (LinkSocket.IsOver(end))
        {
            logger.LinkEnded(end.Message);
        }
    }

    private async Task GossipAsync(CancellationToken ended)
    {
        try
        {
            await _gossip.TellAsync(ended);
        }
        catch (Exception end) when (LinkSocket.IsOver(end))
        {
            // The link is over, and who receives from it says why.
        }
    }

    private ArrayBufferWriter<byte> Welcome(long lastNumber)
    {
        var message = link.Begin(LinkMessage.Welcome);
        var writer = new ByteWriter(message);
        writer.Signed(term.Term);
        writer.Signed(term.FirstEntry);
        writer.Signed(lastNumber);
        return message;
    }

    private ArrayBufferWriter<byte> ReadConfirmed(ulong request, long entry)
    {
        var message = link.Begin(LinkMessage.ReadConfirmed);
        var writer = new ByteWriter(message);
        writer.Unsigned(request);
        writer.Signed(entry);
        writer.Signed(term.Now?.Milliseconds ?? -1);
        writer.Signed(term.Committed);
        return message;
    }
}
