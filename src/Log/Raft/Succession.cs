using System.Runtime.CompilerServices;
using DotNext.Diagnostics;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;

namespace AdvoCache.Log;

/// <summary>
/// Spares the cluster the election timeout when its leader has not fallen silent but left: its process ended, or it gave the leadership up. Both end its connections,
/// which its followers notice at once. Raft lets a node stand for election at any moment; the timeout is there for leaders of whom nothing is heard.
/// <para>A leader that stops leaves when another node has promised to take over, and that one stands. Otherwise the first of the followers does, in the order of names.
/// Another one stands only when it was asked for its vote and cannot give it, so two seldom compete. If nobody is elected like that, the timeout is.</para>
/// </summary>
internal sealed class Succession(RaftNode raft, NodeOptions options)
{
    private const int AtOnceMs = 1;
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(10);

    /// <summary>Longer than the usual election timeouts, and shorter than a node that stops waits for the answers to its clients.</summary>
    private static readonly TimeSpan LeadAgainAfter = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _changing = new(1);
    private readonly Lock _gate = new();

    /// <summary>The term whose leader was seen to leave, until this node stands for its succession.</summary>
    private long _left = RaftMessage.NoTerm;

    /// <summary>When another node was last refused this node's vote, in milliseconds of the system's clock since its start.</summary>
    private long _refusedAt = long.MinValue / 2;

    /// <summary>The last term whose leader was promised that this node takes over.</summary>
    private long _promised = RaftMessage.NoTerm;

    /// <summary>It promises nothing any more, and is not the first to stand.</summary>
    private bool _stops;

    private bool HasPromiseToKeep => _promised != RaftMessage.NoTerm && (raft.Term == _promised || (raft.Term == _promised + 1 && raft.Leader is null));

    /// <summary>
    /// To be called when this node stops. True: it led, and another node takes over. False: it did not lead, or it goes on leading, because the others stop as well, do not answer or cannot be elected.
    /// A follower can still be elected: its leader may fail before all is answered, and the other follower may stop too. One that stands aside for its volume goes on doing so.
    /// </summary>
    internal async Task<bool> StopAsync(CancellationToken token)
    {
        lock (_gate)
            _stops = true;
        while (HasPromiseToKeep)
            await Task.Delay(LookAgainAfter, token);
        if (!raft.Leads || !await HasSuccessorAsync(raft.LedTerm, token))
            return false;
        raft.Lines.SteppingAside(raft.LedTerm);
        await StepAsideAsync(token);
        return await IsSucceededAsync(raft.LedTerm, token);
    }

    /// <summary>Whether this node will take over when the leader of that term leaves.</summary>
    internal bool TryPromise(long term)
    {
        lock (_gate)
        {
            if (_stops || raft.Standby || raft.Term != term)
                return false;
            _promised = term;
            return true;
        }
    }

    /// <summary>Gives a leadership up at once and stands for no election until <see cref="RaftCluster{TMember}.RevertToNormalModeAsync"/>.</summary>
    internal async Task StepAsideAsync(CancellationToken token)
    {
        await _changing.WaitAsync(token);
        try
        {
            // Resigning ends the connections to the others, and the next leader may ask for this node's vote before it is done.
            if (raft.Leads)
                ForgetLeader();
            if (await raft.ResignAsync(token))
                ForgetLeader();
            while (!raft.Standby && !await raft.EnableStandbyModeAsync(token))
                token.ThrowIfCancellationRequested(); // it changed its state in between
        }
        finally
        {
            _changing.Release();
        }
    }

    /// <summary>
    /// Waits for the next leader. If there is none in time, this node stands again, since nobody's log is longer: who has promised may lack entries, and who has them may stop.
    /// Either way it can be elected afterwards, as any follower that stops; the token ends the waiting, but not that.
    /// </summary>
    internal async Task<bool> IsSucceededAsync(long term, CancellationToken token)
    {
        for (var began = new Timestamp(); raft.Leader is null && began.Elapsed < LeadAgainAfter && !token.IsCancellationRequested;)
            await Task.Delay(LookAgainAfter, CancellationToken.None);
        if (raft.Leader is not null)
        {
            await raft.RevertToNormalModeAsync(raft.Stopping).AsTask().WaitAsync(token);
            return true;
        }
        raft.Lines.NobodyTookOver(term);
        await ReturnAndStandAsync(raft.Stopping).WaitAsync(token);
        while (raft.Leader is null)
            await Task.Delay(LookAgainAfter, token);
        return !raft.Leads;
    }

    /// <summary>To be called when a node that led in that term has ended its connection.</summary>
    internal void LeaderLeft(ClusterMemberId leader, long term)
    {
        if (raft.Term != term || raft.Leader?.Id != leader || IsLeaderForgotten)
            return;
        ForgetLeader();
        var isFirst = !raft.Others.Any(other => other.Id != leader && string.CompareOrdinal(other.Name, options.Name) < 0);
        lock (_gate)
        {
            _left = term;
            if ((!isFirst || _stops) && _promised != term && Environment.TickCount64 - _refusedAt > options.ElectionTimeout.TotalMilliseconds)
                return;
        }
        _ = StandAsync(term);
    }

    /// <summary>To be called when another node was told that it would not get this node's vote: it does not know of the leader's end yet, or it knows less than this one.</summary>
    internal void Refused(long term)
    {
        lock (_gate)
        {
            _refusedAt = Environment.TickCount64;
            if (_left != term)
                return;
        }
        _ = StandAsync(term);
    }

    private async Task<bool> HasSuccessorAsync(long term, CancellationToken token)
    {
        foreach (var member in raft.Others.OrderBy(static member => member.Name, StringComparer.Ordinal))
        {
            if (await member.TakesOverAsync(term, token))
                return true;
        }
        return false;
    }

    private async Task StandAsync(long term)
    {
        try
        {
            await _changing.WaitAsync(raft.Stopping);
            try
            {
                if (Interlocked.CompareExchange(ref _left, RaftMessage.NoTerm, term) != term || raft.Term != term || !IsLeaderForgotten || raft.Standby)
                    return;
                if (await raft.EnableStandbyModeAsync(raft.Stopping))
                    await ReturnAndStandAsync(raft.Stopping);
            }
            finally
            {
                _changing.Release();
            }
        }
        catch (Exception ended) when (ended is OperationCanceledException or ObjectDisposedException)
        {
            // This node stops.
        }
    }

    /// <summary>Lets the follower's timer run out. The library starts it anew when a node that stood aside returns, and has no other way.</summary>
    private async Task ReturnAndStandAsync(CancellationToken token)
    {
        var usual = SetElectionTimeout(AtOnceMs);
        try
        {
            await raft.RevertToNormalModeAsync(token);
        }
        finally
        {
            SetElectionTimeout(usual);
        }
    }

    // Two private fields of the library, which is pinned to one version; SuccessionTests tell when they are gone.

    /// <summary>What the next timer gets.</summary>
    private int SetElectionTimeout(int milliseconds) => Interlocked.Exchange(ref ElectionTimeoutOf(raft), milliseconds);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "electionTimeout")]
    private static extern ref int ElectionTimeoutOf(RaftCluster<RaftMember> raft);

    /// <summary>When the library last heard of a leader; empty if that is forgotten.</summary>
    internal Timestamp LeaderHeardAt => Timestamp.VolatileRead(ref LeaderHeardAtOf(raft));

    private bool IsLeaderForgotten => LeaderHeardAt.IsEmpty;

    /// <summary>Who has just heard a leader votes for nobody else.</summary>
    private void ForgetLeader() => Timestamp.VolatileWrite(ref LeaderHeardAtOf(raft), default);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "lastUpdated")]
    private static extern ref Timestamp LeaderHeardAtOf(RaftCluster<RaftMember> raft);
}
