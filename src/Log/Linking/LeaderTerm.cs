using System.Runtime.CompilerServices;
using AdvoCache.Core;

namespace AdvoCache.Log;

/// <summary>
/// This node's leadership of one term: takes parcels from the links of the others, confirms reads, and knows who is linked.
/// Invariant: a parcel of a link is taken at most once, also when the link breaks and comes back.
/// </summary>
internal sealed class LeaderTerm(
    DurableLog log, Replication replication, long term, long firstEntry, Proposer proposer, ClusterClock clock, TouchedEntries touched,
    TimeSpan patience, CancellationToken leadership) : IReadRoute
{
    private readonly System.Threading.Lock _gate = new();
    private readonly Dictionary<ulong, TakenParcels> _taken = [];
    private readonly Dictionary<string, LinkSocket> _links = new(StringComparer.Ordinal);
    private readonly Dictionary<string, LogIndex> _membersSeen = new(StringComparer.Ordinal);

    internal long Term { get; } = term;

    /// <summary>An entry that everything sent to earlier leaders stands before, if it stands in the log at all.</summary>
    internal long FirstEntry { get; } = firstEntry;

    /// <summary>Cancelled when the leadership ends.</summary>
    internal CancellationToken Leadership { get; } = leadership;

    internal TermPoll Poll { get; } = new(term, replication.IsMajorityWith);

    /// <summary>The last entry that this node knows to be committed.</summary>
    internal long Committed => log.LastCommittedEntryIndex;

    CancellationToken IReadRoute.Closed => Leadership;

    /// <summary>Makes a link the current one of its id; answers the number of the last parcel taken from an earlier one.</summary>
    internal long Welcome(LinkSocket link, ulong linkId, string name)
    {
        lock (_gate)
        {
            if (!_taken.TryGetValue(linkId, out var taken))
                _taken.Add(linkId, taken = new());
            taken.Link = link;
            _links[name] = link;
            return taken.LastNumber;
        }
    }

    internal void Leave(LinkSocket link, string name)
    {
        lock (_gate)
        {
            if (_links.GetValueOrDefault(name) == link)
                _links.Remove(name);
        }
    }

    /// <summary>Whether the node has a link and is heard on it: followers say something at least once a second.</summary>
    internal bool IsLinked(string name)
    {
        lock (_gate)
            return _links.TryGetValue(name, out var link) && !link.IsSilent;
    }

    /// <summary>Null: it is not settled yet.</summary>
    internal Moment? Now => clock.NowIn(Term);

    /// <summary>How many followers have said what they know.</summary>
    internal int FollowersHeard
    {
        get
        {
            lock (_gate)
                return _membersSeen.Count;
        }
    }

    /// <summary>Notes what a follower knows. Its time counts only while that of this term is not settled.</summary>
    internal void NoteKnows(string name, Moment now, LogIndex membersSeen)
    {
        clock.Consider(Term, now);
        lock (_gate)
            _membersSeen[name] = membersSeen;
    }

    /// <summary>The version of the table of members that a follower has on its medium, as far as it has said so in this term.</summary>
    internal LogIndex MembersSeen(string name)
    {
        lock (_gate)
            return _membersSeen.GetValueOrDefault(name, new(-1));
    }

    /// <summary>Takes a parcel for the log; false when the link is no longer the current one of its id.</summary>
    internal bool TryTake(LinkSocket link, ulong linkId, long number, ReceivedParcel parcel)
    {
        lock (_gate)
        {
            var taken = _taken[linkId];
            if (taken.Link != link || number <= taken.LastNumber || Leadership.IsCancellationRequested)
                return false;
            taken.LastNumber = number;
            proposer.Receive(parcel);
        }
        proposer.Wake(parcel.Length);
        return true;
    }

    internal void TakeTouches(ReadOnlyMemory<byte> encoded) => touched.AddEncoded(encoded);

    public ValueTask<long> ConfirmReadAsync(CancellationToken token) => ConfirmReadAsync(hasMajority: false, token);

    /// <summary>The same for a follower, whose question may be all the proof that is needed (docs/adr/0057).</summary>
    /// <param name="follower">Its name.</param>
    /// <param name="followersTerm">The term that it was in after its reads had begun.</param>
    /// <param name="token">Ends the wait for the others.</param>
    internal async ValueTask<long> ConfirmReadAsync(string follower, long followersTerm, CancellationToken token)
    {
        var index = await ConfirmReadAsync(hasMajority: followersTerm == Term && replication.IsMajorityWith(follower), token);
        replication.TellReaders(follower, Term, index);
        return index;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<long> ConfirmReadAsync(bool hasMajority, CancellationToken token)
    {
        // Confirmed reads keep nodes ready, and their clients writing. So they end too when no majority has taken an entry for long.
        var index = log.WaitsForCommit < patience ? log.ReadIndex : log.LastSyncedEntryIndex;
        if (!hasMajority && replication.Confirm(Term) is { } round)
        {
            // Raft's answers come in order, so behind the syncs of the entries that are on their way.
            if (!log.IsInMemory && Committed < log.LastEntryIndex)
                Poll.TryAsk(round);
            using (round.EndWith(token))
                await round.Done;
        }
        // This node is one of the majority. It has a later term before it votes in that, and may hear of the end of its leadership later.
        if (log.Promises.Term != Term || Leadership.IsCancellationRequested)
            throw new RouteClosedException();
        return index;
    }

    private sealed class TakenParcels
    {
        internal LinkSocket? Link { get; set; }

        internal long LastNumber { get; set; }
    }
}
