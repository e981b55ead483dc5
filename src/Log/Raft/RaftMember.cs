using System.Collections.ObjectModel;
using System.Net;
using DotNext.Diagnostics;
using DotNext.IO;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;

namespace AdvoCache.Log;

/// <summary>
/// A member of the cluster as the library talks to it: it asks for votes, finds out where the member's log stands, and offers snapshots.
/// Once the member follows, <see cref="Replication"/> goes on without the library.
/// </summary>
internal sealed class RaftMember(RaftNode raft, DurableLog log, RaftDialer dialer, string name, bool isRemote, TimeSpan electionTimeout) : IRaftClusterMember, IDisposable
{
    /// <summary>So often an answer is looked for within two election timeouts.</summary>
    private const int MaxSilentLooks = 20;

    /// <summary>Stands for the answer of a member whose disk hangs, or that is far behind: the library begins no round, for anybody, while one is undecided (docs/adr/0081).</summary>
    private static readonly RaftAnswer NoAnswerYet = new(RaftOutcome.Wait, Term: 0, Index: 0);

    private readonly Lock _gate = new();
    private IRaftClusterMember.ReplicationState _state;
    private RaftSession? _session;

    /// <summary>It has been waited for in vain, and no connection to it has come about since.</summary>
    private volatile bool _isSilent;

    event Action<ClusterMemberStatusChangedEventArgs> IClusterMember.MemberStatusChanged
    {
        add { }
        remove { }
    }

    internal string Name { get; } = name;

    /// <summary>The latest connection to it, if there was one.</summary>
    internal RaftSession? Session => Volatile.Read(ref _session);

    public ClusterMemberId Id { get; } = RaftNode.IdOf(name);

    public EndPoint EndPoint { get; } = RaftPeers.EndPointOf(name);

    public bool IsRemote { get; } = isRemote;

    public bool IsLeader => raft.Leader == this;

    ClusterMemberStatus IClusterMember.Status => ClusterMemberStatus.Unknown;

    ref IRaftClusterMember.ReplicationState IRaftClusterMember.State => ref _state;

    private TimeSpan Patience => 2 * electionTimeout;

    /// <summary>Tells the library from where on its next heartbeat has to bring entries.</summary>
    internal void Has(long index) => _state.NextIndex = index + 1;

    /// <summary>Whether it promises to lead when this node, which leads that term, has left.</summary>
    internal async Task<bool> TakesOverAsync(long term, CancellationToken token)
    {
        try
        {
            return (await AskAsync(new(RaftRequest.TakeOver, term, Index: 0, IndexTerm: 0, Committed: 0), token)).IsAccepted;
        }
        catch (MemberUnavailableException)
        {
            return false;
        }
    }

    public async Task<Result<bool>> VoteAsync(long term, long lastLogIndex, long lastLogTerm, CancellationToken token)
    {
        var answer = await AskForVoteAsync(new(RaftRequest.Vote, term, lastLogIndex, lastLogTerm, Committed: 0), token);
        return new() { Term = answer.Term, Value = answer.IsAccepted };
    }

    public async Task<Result<PreVoteResult>> PreVoteAsync(long term, long lastLogIndex, long lastLogTerm, CancellationToken token)
    {
        var answer = await AskForVoteAsync(new(RaftRequest.PreVote, term, lastLogIndex, lastLogTerm, Committed: 0), token);
        return new() { Term = answer.Term, Value = answer.IsAccepted ? PreVoteResult.Accepted : PreVoteResult.RejectedByFollower };
    }

    /// <summary>
    /// The library's heartbeat, and its search for the place from which on the member's log differs. The entries come from the log itself, which can put them
    /// into the message without a detour.
    /// </summary>
    public async Task<Result<ReplicationStatus>> AppendEntriesAsync<TEntry, TList>(
        long term, TList entries, long prevLogIndex, long prevLogTerm, long commitIndex, CancellationToken token)
        where TEntry : IRaftLogEntry
        where TList : IReadOnlyList<TEntry>
    {
        var to = prevLogIndex + entries.Count;
        var answer = await BringAsync(term, prevLogIndex, to, token);
        return new() { Term = answer.Term, Value = new() { Result = ResultOf(answer, log.IsOfTerm(to, term)), LastIndex = answer.IsAccepted ? to : answer.Index } };
    }

    /// <summary>The library offers a snapshot when there is one of what the member lacks. If the log still has the entries too, those are less.</summary>
    public async Task<Result<HeartbeatResult>> InstallSnapshotAsync(
        long term, IRaftLogEntry snapshot, long snapshotIndex, IDataTransferObject configuration, long configurationVersion, CancellationToken token)
    {
        var answer = await BringAsync(term, snapshotIndex, snapshotIndex, token);
        if (answer.Outcome is RaftOutcome.Refused && answer.Term <= term)
            answer = await AskAsync(new(RaftRequest.InstallSnapshot, term, snapshotIndex, snapshot.Term, Committed: 0), token);
        return new() { Term = answer.Term, Value = ResultOf(answer, snapshot.Term == term) };
    }

    public Task<long?> SynchronizeAsync(long commitIndex, CancellationToken token) => Task.FromResult<long?>(null);

    public Task<bool> ResignAsync(CancellationToken token) => Task.FromResult(false);

    public ValueTask<IReadOnlyDictionary<string, string>> GetMetadataAsync(bool refresh, CancellationToken token)
        => new(ReadOnlyDictionary<string, string>.Empty);

    public ValueTask CancelPendingRequestsAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Ends the connection; the next question opens another.</summary>
    public void Dispose() => Session?.Dispose();

    /// <summary>Connects if there is no connection.</summary>
    internal async Task KeepInTouchAsync(CancellationToken token)
    {
        try
        {
            await OpenAsync(token).WaitAsync(electionTimeout, token);
        }
        catch (Exception away) when (away is not OperationCanceledException || !token.IsCancellationRequested)
        {
            // The next time.
        }
    }

    /// <summary>To the library <see cref="HeartbeatResult.Replicated"/> is a sign of life, and counts for no commit.</summary>
    private static HeartbeatResult ResultOf(RaftAnswer answer, bool withLeaderTerm) => answer.Outcome switch
    {
        RaftOutcome.Accepted when withLeaderTerm => HeartbeatResult.ReplicatedWithLeaderTerm,
        RaftOutcome.Accepted or RaftOutcome.Wait => HeartbeatResult.Replicated,
        _ => HeartbeatResult.Rejected,
    };

    /// <summary>
    /// Makes sure that the member has the log up to an entry. Refused: its log ends earlier than this one begins, or the term is over.
    /// </summary>
    private async Task<RaftAnswer> BringAsync(long term, long after, long to, CancellationToken token)
    {
        // Who refuses for its later term may always answer behind the majority, unheard: so all refuse in its place (docs/adr/0081).
        if (raft.LatestTermHeard is var latest && latest > term)
            return new(RaftOutcome.Refused, latest, Index: 0);
        for (var began = new Timestamp(); ;)
        {
            if (Session?.IsCatchingUp(term, Patience) is true)
                return NoAnswerYet;
            var answer = await AskAsync(new(RaftRequest.Append, term, after, IndexTerm: 0, Committed: 0), token);
            raft.HeardTerm(answer.Term);
            if (answer.IsAccepted && answer.Index >= to)
                return answer;
            if (answer.IsAccepted)
            {
                if (began.Elapsed > electionTimeout)
                    Session?.LetCatchUp(to);
                continue;
            }
            // Its log ends earlier, or differs there: one step back (Raft, 5.3).
            after = Math.Min(answer.Index, after - 1);
            if (answer.Outcome is RaftOutcome.NotNow or RaftOutcome.Wait || answer.Term > term || after < log.FirstEntryIndex - 1)
                return answer;
        }
    }

    /// <summary>Also a refusal, when a majority has voted for this node before the member answered: to the library that is the same.</summary>
    private async Task<RaftAnswer> AskForVoteAsync(RaftMessage message, CancellationToken token)
    {
        var ballot = raft.BallotFor(this, message);
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(ballot.Won, token);
        try
        {
            var answer = IsRemote ? await AskAsync(message, enough.Token) : new(RaftOutcome.Accepted, message.Term, Index: 0);
            if (answer.IsAccepted)
                ballot.Vote();
            return answer;
        }
        catch (OperationCanceledException) when (ballot.Won.IsCancellationRequested)
        {
            return new(RaftOutcome.Refused, message.Term, Index: 0);
        }
    }

    /// <exception cref="MemberUnavailableException">It cannot be reached, or gave no answer in time.</exception>
    private async Task<RaftAnswer> AskAsync(RaftMessage message, CancellationToken token)
    {
        var session = default(RaftSession);
        try
        {
            // Rounds queue up for a member that takes longer than a heartbeat, and when the other misses one, the leader waits for all of them (docs/adr/0081).
            var dialsFor = _isSilent && message.Kind is RaftRequest.Append ? TimeSpan.Zero : electionTimeout;
            session = await OpenAsync(token).WaitAsync(dialsFor, token);
            if (!session.HasHangingDisk(Patience))
                return await HearAsync(session, session.AskAsync(message), token);
            session.StallRounds();
            return NoAnswerYet;
        }
        catch (Exception failed) when (failed is not OperationCanceledException || !token.IsCancellationRequested)
        {
            if (failed is TimeoutException)
                _isSilent = true;
            // After a silence the connection is not to be trusted.
            session?.Dispose();
            throw new MemberUnavailableException(this, failed.Message, failed);
        }
    }

    /// <summary>Waits for an answer as long as the member says anything, unless its disk hangs; what it was asked before may take it long.</summary>
    /// <exception cref="TimeoutException">It has said nothing for two election timeouts.</exception>
    internal async Task<RaftAnswer> HearAsync(RaftSession session, Task<RaftAnswer> answer, CancellationToken token)
    {
        // Looks are counted, not time: a process that was stopped has not listened meanwhile.
        for (var silentLooks = 0; ;)
        {
            var heardAt = session.HeardAt;
            await ((Task)answer).WaitAsync(Patience / MaxSilentLooks, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            token.ThrowIfCancellationRequested();
            // A loop that its clients hold up must not cost the leadership.
            if (!answer.IsCompleted)
                session.Answers.StandIn();
            if (answer.IsCompleted)
                return await answer;
            if (session.HasHangingDisk(Patience))
                return NoAnswerYet;
            silentLooks = session.HeardAt == heardAt ? silentLooks + 1 : 0;
            if (silentLooks == MaxSilentLooks)
                throw new TimeoutException("It does not answer.");
        }
    }

    private async Task<RaftSession> OpenAsync(CancellationToken token)
        => Session is { IsOpen: true } open ? open : TalkOver(await dialer.ConnectAsync(Name, token));

    /// <summary>Begins a session on a connection, unless one is open. The parameters are those of <see cref="RaftSession"/>.</summary>
    internal RaftSession TalkOver(RaftConnection connection, TimeSpan? farAway = null, TimeProvider? time = null)
    {
        lock (_gate)
        {
            // Several questions may have waited for the same connection, or one has dialed once more.
            if (_session is { IsOpen: true } session)
            {
                if (!session.Has(connection))
                    connection.Dispose();
                return session;
            }
            session = new(raft, log, this, connection, farAway, time);
            Volatile.Write(ref _session, session);
            _isSilent = false;
            return session;
        }
    }
}
