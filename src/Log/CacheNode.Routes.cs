using System.Net.WebSockets;
using AdvoCache.Core;
using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.Extensions.Logging;

namespace AdvoCache.Log;

/// <content>Leading, or following whoever leads: the way that requests take into the log.</content>
public sealed partial class CacheNode
{
    private static readonly TimeSpan HearAtMost = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan HearAllAtMost = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan HearAgainAfter = TimeSpan.FromMilliseconds(2);

    private readonly RecentLines _said = new();

    /// <summary>For how long no link to a leader could be opened; null: the last one could.</summary>
    private long? _unlinkedSince;

    /// <summary>Takes whatever route to the leader there is, one after the other.</summary>
    private async Task FollowLeadershipAsync(CancellationToken token)
    {
        using var change = _leadership.NextChange(token);
        try
        {
            if (Leader is not { } leader)
            {
                if (_raft is not null)
                    _logger.NoLeader();
                await Task.Delay(Timeout.InfiniteTimeSpan, change.Token);
            }
            else if (string.Equals(leader.Name, _members.Name, StringComparison.Ordinal))
            {
                await LeadAsync(_raft!, change.Token);
            }
            else
            {
                await FollowAsync(leader, change.Token);
                await Task.Delay(LookAgainAfter, _time, change.Token);
            }
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            // Another leader, or none: look again.
        }
    }

    private async Task LeadAsync(RaftNode raft, CancellationToken changed)
    {
        // The order matters: a term read while the token is still valid is the term of this leadership.
        var leadership = raft.LeadershipToken;
        var term = raft.LedTerm;
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(leadership, changed, _stopping.Token);
        if (ended.IsCancellationRequested)
        {
            // Elected, but the library's leadership token comes only with its first commit.
            await Task.Delay(LookAgainAfter, _time, changed);
            return;
        }
        var memory = new MemoryLimit(() => _store.SizeBytes, _options.MaxDataBytes);
        var proposer = new Proposer(_log, raft.Replication, term, _submissions, _touched, Clock, memory, () => Run, _logger);
        try
        {
            await proposer.BeginTermAsync(
                _members.IsRecovering ? _store.ClusterId : ClusterId.None, ended.Token);
            _submissions.TakeBack(lastReceived: 0);
            var leading = new LeaderTerm(_log, raft.Replication, term, _store.AppliedEntry, proposer, Clock, _touched, _options.NodeLostAfter, ended.Token);
            Leading = leading;
            _unlinkedSince = null;
            await SettleTimeAsync(leading, raft.Members.Count, ended.Token);
            Route = leading;
            _logger.Leading(term);
            Task[] duties =
            [
                proposer.RunAsync(ended.Token),
                _eviction.RunAsync(ended.Token),
                memory.RunAsync(this, _store.Grown, _time, ended.Token),
                Shrinking.RunAsync(this, _time, ended.Token),
                NodeWatch.RunAsync(this, _peers, leading, _options, _time, _logger, ended.Token),
                DigestRounds.RunAsync(this, _store.Comparisons, _hasher, _options.DigestInterval, _time, ended.Token),
            ];
            if (_members.IsRecovering)
                _ = _membership.RecoverAsync(Read(0, static (store, _) => store.MembersVersion), ended.Token);
            await Task.WhenAny(duties);
            await ended.CancelAsync();
            await Task.WhenAll(duties);
        }
        catch (Exception lost) when (lost is NotLeaderException or OperationCanceledException or ObjectDisposedException)
        {
            // The leadership ended.
        }
        finally
        {
            Route = null;
            Leading = null;
            await ended.CancelAsync();
        }
    }

    /// <summary>
    /// A new leader takes the latest time that half of the others know, or waits a little; what it misses is lost, and everything lives that much longer.
    /// One that has just started knows the time of its last entry only, and so may another: it hears all.
    /// </summary>
    private async Task SettleTimeAsync(LeaderTerm leading, int voters, CancellationToken token)
    {
        var (followers, limit) = Volatile.Read(ref _joins) > 0 ? (voters / 2, HearAtMost) : (voters - 1, HearAllAtMost);
        for (var began = _time.GetTimestamp(); leading.FollowersHeard < followers && _time.GetElapsedTime(began) < limit;)
            await Task.Delay(HearAgainAfter, _time, token);
        Clock.Settle(leading.Term);
    }

    private async Task FollowAsync(ClusterMember leader, CancellationToken changed)
    {
        try
        {
            await using var link = await OpenLinkAsync(leader, changed);
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(changed, link.Closed);
            var receiving = link.ReceiveAsync(entry => _log.CommitBesideSync(link.Term, entry), ended.Token);
            var feeding = FeedAsync(link, leader, ended.Token);
            var gossiping = link.GossipAsync(ended.Token);
            await Task.WhenAny(receiving, feeding, gossiping);
            Route = null;
            await ended.CancelAsync();
            await Task.WhenAll(receiving, feeding, gossiping);
        }
        catch (Exception end) when (end is WebSocketException or IOException or UnauthorizedAccessException or InvalidDataException or ObjectDisposedException)
        {
            _logger.LinkEnded(end.Message);
        }
        finally
        {
            Route = null;
        }
    }

    private async Task<LinkClient> OpenLinkAsync(ClusterMember leader, CancellationToken token)
    {
        var unlinkedSince = _unlinkedSince ??= _time.GetTimestamp();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(_options.NodeLostAfter);
        try
        {
            var socket = await LinkSocket.OpenAsync(
                leader.LinkAddress, new(LinkPurpose.Follow, _members.Name, _members.Incarnation, _linkId), _options.Secret, limit.Token, _options.Loops);
            var link = await LinkClient.OpenAsync(socket, _touched, _members, Clock, () => _log.Promises.Term, Gossip, limit.Token);
            _unlinkedSince = null;
            return link;
        }
        catch (Exception refused) when (refused is WebSocketException or IOException or UnauthorizedAccessException || (limit.IsCancellationRequested && !token.IsCancellationRequested))
        {
            var reason = limit.IsCancellationRequested ? "it does not answer" : refused.Message;
            // A leader that has just died or just begun is none of the operator's business.
            if (_time.GetElapsedTime(unlinkedSince) >= _options.NodeLostAfter && _said.IsNews(leader.Name, reason))
                _logger.LeaderNotReached(leader.Name, leader.LinkAddress, reason);
            throw new IOException(reason, refused);
        }
    }

    private async Task FeedAsync(LinkClient link, ClusterMember leader, CancellationToken token)
    {
        // The leader's first entry of its term tells what became of all that was sent to earlier leaders.
        await _store.WaitForEntryAsync(link.FirstEntry, token);
        _submissions.TakeBack(link.LastNumber);
        Route = link;
        _logger.Following(leader.Name, link.Term);
        await link.SendAsync(_submissions, token);
    }

    /// <summary>Lets touches reach the log when nothing else takes them along.</summary>
    private async Task FlushTouchesAsync(CancellationToken token)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), _time);
        while (await timer.WaitForNextTickAsync(token))
        {
            if (_touched.IsEmpty)
                continue;
            if (Leading is not null)
                TrySubmit(new Touch(default), SessionId.None, new Unawaited());
            else if (Route is LinkClient link)
                await FlushTouchesAsync(link, token);
        }
    }

    private async Task FlushTouchesAsync(LinkClient link, CancellationToken token)
    {
        try
        {
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(token, link.Closed);
            await link.SendTouchesAsync(ended.Token);
        }
        catch (Exception end) when (LinkSocket.IsOver(end))
        {
            _logger.LinkEnded(end.Message);
        }
    }
}
