using DotNext.Net.Cluster.Consensus.Raft;

namespace AdvoCache.Log;

/// <summary>
/// What a leader does for every entry (Raft, Ongaro and Ousterhout 2014, 5.3): sends it to those that follow, and takes as committed what a majority has on its medium.
/// The library's own rounds do the same, by seven threads in turn; they stay as heartbeats, and where a member's log has yet to be brought in line.
/// </summary>
internal sealed class Replication(RaftNode raft, DurableLog log)
{
    /// <summary>Who has confirmed reads before the others did, the last time. It is asked first, so they are mostly the reserve (docs/adr/0131).</summary>
    private volatile RaftMember? _quickest;

    /// <summary>Whether so many are near that a commit takes no long way.</summary>
    internal bool IsNear
    {
        get
        {
            var others = raft.Others;
            var near = 0;
            foreach (var member in others)
                near += member.Session?.IsNear is true ? 1 : 0;
            return near >= Needed(others);
        }
    }

    /// <summary>How many of the others make up a majority with this node.</summary>
    private static int Needed(RaftMember[] others) => (others.Length + 1) / 2;

    /// <summary>Whether a member may commit what it and this leader have, before the leader knows. Not as one of two, whose members are about to change.</summary>
    internal bool CompletesMajority(RaftMember member) => raft.Others is [var one, var other] && (member == one || member == other);

    /// <summary>Whether the node of that name and this one are a majority of the voters.</summary>
    internal bool IsMajorityWith(string name) => raft.Others is var others && Needed(others) == 1 && Find(others, name) is not null;

    /// <summary>Sends the entries that this node has appended.</summary>
    /// <param name="term">That this node leads in.</param>
    /// <param name="awaited">An entry that others wait for, and are to be told of at once when it is committed; or 0.</param>
    internal void Push(long term, long awaited)
    {
        var others = raft.Others;
        var following = 0;
        foreach (var member in others)
            following += member.Session?.TryPush(term, awaited) is true ? 1 : 0;
        if (others.Length == 0 && log.TryCommitInTerm(term, log.LastEntryIndex))
            log.Apply();
        if (following < Needed(others))
            _ = UrgeAsync();
    }

    /// <summary>To be called when an entry was committed: those who do not know are told, unless something else is about to.</summary>
    internal void Tell(long term)
    {
        foreach (var member in raft.Others)
            member.Session?.Tell(term);
    }

    /// <summary>To be called when reads at the member of that name wait for an entry.</summary>
    internal void TellReaders(string name, long term, long index) => Find(raft.Others, name)?.Session?.TellReaders(term, index);

    /// <summary>Asks the others to confirm, after this call, that they follow this leader. None: there are no others.</summary>
    internal ReadRound? Confirm(long term)
    {
        var others = raft.Others;
        if (others.Length == 0)
            return null;
        var round = new ReadRound(others.Length, Needed(others));
        var first = Math.Max(0, Array.IndexOf(others, _quickest));
        var asked = 0;
        for (var i = 0; i < others.Length; i++)
        {
            if (others[(first + i) % others.Length].Session?.TryConfirm(term, round) is true)
                asked++;
            else
                round.Miss();
        }
        if (asked < Needed(others))
            _ = UrgeAsync();
        return round;
    }

    /// <summary>A member has confirmed a round. Hold no lock: who waits goes on here.</summary>
    internal void Hear(ReadRound round, RaftMember member)
    {
        if (!round.Done.IsCompleted)
            _quickest = member;
        round.Hear();
    }

    /// <summary>A member has taken entries of that term. True: there is more to apply.</summary>
    internal bool TryCommit(long term)
    {
        var others = raft.Others;
        Span<long> matched = stackalloc long[others.Length];
        for (var i = 0; i < others.Length; i++)
            matched[i] = others[i].Session?.Matched(term) ?? -1;
        // The last that enough of them have. Sorting would leave garbage in the native program.
        var agreed = -1L;
        foreach (var index in matched)
        {
            var having = 0;
            foreach (var other in matched)
                having += other >= index ? 1 : 0;
            if (having >= Needed(others))
                agreed = Math.Max(agreed, index);
        }
        return log.TryCommitInTerm(term, agreed);
    }

    /// <summary>The last entry that the member of that name has, if it follows in that term; otherwise -1.</summary>
    internal long Matched(string name, long term) => Find(raft.Others, name)?.Session?.Matched(term) ?? -1;

    /// <summary>Whether a member that follows in that term lacks an entry. One for which the log begins too late ceases to follow with the next message that it is to be sent.</summary>
    internal bool AnyLags(long term, long index)
    {
        foreach (var member in raft.Others)
        {
            if (member.Session?.Matched(term) is >= 0 and var matched && matched < index)
                return true;
        }
        return false;
    }

    /// <summary>How far the others are behind, if this node leads in that term.</summary>
    internal FollowerStatus[] FollowersIn(long term)
    {
        var last = log.LastEntryIndex;
        return [.. raft.Others.Select(member => new FollowerStatus(member.Name, member.Session?.Matched(term) is >= 0 and var matched ? Math.Max(0, last - matched) : null))];
    }

    private static RaftMember? Find(RaftMember[] members, string name)
    {
        foreach (var member in members)
        {
            if (member.Name == name)
                return member;
        }
        return null;
    }

    /// <summary>Has the library look after members that do not follow, now instead of with the next heartbeat.</summary>
    private async Task UrgeAsync()
    {
        try
        {
            await raft.ForceReplicationAsync();
        }
        catch (Exception ended) when (ended is NotLeaderException or OperationCanceledException or ObjectDisposedException or InvalidOperationException)
        {
            // The leadership is over.
        }
    }
}
