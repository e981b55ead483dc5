namespace AdvoCache.Log;

/// <summary>
/// Confirms a leader's reads by asking one follower for its term over its link, where the answer waits for no disk (docs/adr/0072).
/// Invariant: a round is heard only by the answer to a question that was sent after it began. Answers come in order, and a round is queued before its question is sent.
/// </summary>
/// <param name="term">That this node leads in.</param>
/// <param name="isMajorityWith">Whether the follower of that name and this node are a majority.</param>
internal sealed class TermPoll(long term, Func<string, bool> isMajorityWith)
{
    /// <summary>A follower that owes so many answers is asked no more.</summary>
    internal const int MaxUnanswered = 4;

    private readonly Lock _gate = new();
    private readonly Dictionary<LinkSocket, (string Name, Queue<ReadRound> Asked)> _followers = [];

    /// <summary>To be called when a follower has been sent its welcome, which nothing may come before.</summary>
    internal void Add(LinkSocket link, string name)
    {
        lock (_gate)
            _followers.Add(link, (name, new()));
    }

    /// <summary>The rounds that it was asked for are left to Raft.</summary>
    internal void Remove(LinkSocket link)
    {
        lock (_gate)
            _followers.Remove(link);
    }

    /// <summary>Asks the follower that owes the fewest answers. False: there is none whose answer would do.</summary>
    internal bool TryAsk(ReadRound round)
    {
        LinkSocket? chosen = null;
        lock (_gate)
        {
            var fewest = MaxUnanswered;
            foreach (var (link, (name, asked)) in _followers)
            {
                if (asked.Count < fewest && isMajorityWith(name))
                    (chosen, fewest) = (link, asked.Count);
            }
            if (chosen is null)
                return false;
            _followers[chosen].Asked.Enqueue(round);
        }
        chosen.Post(chosen.Begin(LinkMessage.AskTerm));
        return true;
    }

    /// <summary>Takes the next answer of a link. False: nothing was asked. Hold no lock: the reads go on here.</summary>
    internal bool TryHear(LinkSocket link, long followersTerm)
    {
        ReadRound? round;
        lock (_gate)
        {
            if (!_followers[link].Asked.TryDequeue(out round))
                return false;
        }
        if (followersTerm == term)
            round.Hear();
        return true;
    }
}
