using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;
using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.Extensions.Logging;

namespace AdvoCache.Log;

/// <summary>
/// Raft as this node takes part in it: the library elects leaders and brings logs together, over our connections, and <see cref="Replication"/> sends what
/// is new. Its members are the voters of the table of members: the library's own way to change them is not used, because the table is part of the
/// replicated state and outlives snapshots with it.
/// </summary>
internal sealed class RaftNode : RaftCluster<RaftMember>
{
    private static readonly TimeSpan InTouchEvery = TimeSpan.FromSeconds(1);

    private readonly NodeOptions _options;
    private readonly DurableLog _log;
    private readonly RaftListener _listener;
    private readonly RaftDialer _dialer;
    private readonly Lock _gate = new();
    private MemberTable _latest;
    private Task _configuring = Task.CompletedTask;
    private Task _keepingInTouch = Task.CompletedTask;
    private long _ledTerm;
    private long _latestTermHeard;
    private Ballot? _ballot;

    [SetsRequiredMembers]
    internal RaftNode(NodeOptions options, Socket port, DurableLog log, MemberTable members, RaftPeers peers, ILoggerFactory loggers)
        : base(new Configuration(ElectionSlot.Of(options.Name, members, options.ElectionTimeout), options.ElectionTimeout))
    {
        AuditTrail = log.ForRaft;
        Logger = loggers.CreateLogger<RaftCluster>();
        Lines = loggers.CreateLogger("AdvoCache.Log");
        _options = options;
        _log = log;
        _latest = members;
        _dialer = new(peers, Lines);
        _listener = new(port, peers, Serve, Lines);
        Replication = new(this, log);
        Succession = new(this, options);
        base.LeaderChanged += (_, leader) =>
        {
            if (leader is { IsRemote: false })
                Volatile.Write(ref _ledTerm, Term);
            LeaderChanged();
        };
    }

    /// <summary>
    /// The term in which this node led last. <see cref="Term"/> is not that while it steps down: the next leader's term is there
    /// first, and what this node appended with it would stand in the log as that leader's.
    /// </summary>
    /// <remarks>Noted when the node is made the leader, which the library does under the lock that changes of term need.</remarks>
    internal long LedTerm => Volatile.Read(ref _ledTerm);

    internal long Term => _log.Promises.Term;

    /// <summary>The latest term that a member has answered with. The library learns of it only from the answers that decide a round.</summary>
    internal long LatestTermHeard => Volatile.Read(ref _latestTermHeard);

    internal Replication Replication { get; }

    /// <summary>Where the answers of the others are read, if not on threads of their own.</summary>
    internal EventLoop? Loop => _options.Loops.ForRaft;

    internal Succession Succession { get; }

    /// <summary>Never this node while it stands aside: the library goes on naming one that was elected in the moment before.</summary>
    internal new RaftMember? Leader => base.Leader is { } leader && (leader.IsRemote || !Standby) ? leader : null;

    internal bool Leads => Leader is { IsRemote: false };

    /// <summary>It leads, and others are there.</summary>
    internal bool LeadsOthers => Leads && IsAnotherThere;

    /// <summary>It leads and needs others for a majority, but all their connections have ended. They also end when it steps down for a later term, whose leader it has yet to hear.</summary>
    internal bool IsDeserted => Leads && Term == LedTerm && Others is not [] && !IsAnotherThere;

    private bool IsAnotherThere => Others.Any(static other => other.Session is { IsOpen: true });

    /// <summary>Cancelled when Raft stops on this node.</summary>
    internal CancellationToken Stopping => LifecycleToken;

    /// <summary>Whether a majority, or the leader when that is another node, is so near that a question may wait for the answer to the one before.</summary>
    internal bool IsNear => Leader is { IsRemote: true } ? LeaderIsNear : Replication.IsNear;

    /// <summary>As its own connection to this node tells.</summary>
    internal bool LeaderIsNear { get; set; }

    internal new Action LeaderChanged { get; set; } = static () => { };

    /// <summary>The other members.</summary>
    internal RaftMember[] Others { get; private set; } = [];

    /// <summary>Why the library gave up for good, if it did: it then answers nobody, and only a new process helps.</summary>
    internal Exception? Failure
    {
        get
        {
            try
            {
                _ = ConsensusToken;
                return null;
            }
            catch (System.Diagnostics.UnreachableException failure)
            {
                return failure.InnerException ?? failure;
            }
        }
    }

    /// <summary>For our lines; <see cref="Logger"/> is the library's.</summary>
    internal ILogger Lines { get; }

    protected override ILogger Logger { get; }

    internal static ClusterMemberId IdOf(string name) => ClusterMemberId.FromEndPoint(RaftPeers.EndPointOf(name));

    public override async Task StartAsync(CancellationToken token = default)
    {
        await SetVotersAsync(_latest);
        await base.StartAsync(token);
        _listener.Start();
        _keepingInTouch = KeepInTouchAsync(Stopping);
        StartFollowing();
    }

    public override async Task StopAsync(CancellationToken token = default)
    {
        await _listener.StopAsync();
        await _configuring.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await base.StopAsync(token);
        await _listener.DisposeAsync(); // what is being answered needs the library until now
        await _keepingInTouch;
    }

    /// <summary>Makes the voters of the table Raft's members, unless a newer table was given before: the start of the node and its applier may overtake each other.</summary>
    internal Task SetVotersAsync(MemberTable table)
    {
        lock (_gate)
        {
            if (table.Version < _latest.Version)
                return _configuring;
            _latest = table;
            return _configuring = _configuring.ContinueWith(_ => ConfigureAsync(table), TaskScheduler.Default).Unwrap();
        }
    }

    /// <summary>Gives the leadership up; false: this node does not lead. The interface's own method would ask the leader of the moment, whoever that is by then.</summary>
    internal new ValueTask<bool> ResignAsync(CancellationToken token) => base.ResignAsync(token);

    /// <summary>Notes the term of a member's answer to this node as the leader.</summary>
    internal void HeardTerm(long term)
    {
        lock (_gate)
            Volatile.Write(ref _latestTermHeard, Math.Max(_latestTermHeard, term));
    }

    /// <summary>The votes to which the answer of that member belongs.</summary>
    internal Ballot BallotFor(RaftMember member, in RaftMessage message)
    {
        lock (_gate)
        {
            if (_ballot is { } open && open.TryAsk(message.Kind, message.Term, member.Id))
                return open;
            var next = new Ballot(message.Kind, message.Term, Members.Count);
            next.TryAsk(message.Kind, message.Term, member.Id);
            return _ballot = next;
        }
    }

    /// <summary>
    /// Tells the library that a leader of that term lives; answers whether it is the leader, and this node's term. Whether the logs agree is not asked here: of
    /// what a snapshot stands for the library knows one term only.
    /// </summary>
    internal async Task<(bool Follows, long Term)> HearAsync(ClusterMemberId sender, long term)
    {
        var heard = await AppendEntriesAsync(
            sender, term, new LogEntryProducer<StoredEntry>(), prevLogIndex: 0, prevLogTerm: 0, commitIndex: 0, stateVersion: 0, CancellationToken.None);
        return (heard.Value.Result is HeartbeatResult.Replicated or HeartbeatResult.ReplicatedWithLeaderTerm, heard.Term);
    }

    /// <summary>Answers a request to which the library has the answer.</summary>
    internal async Task<RaftAnswer> AnswerAsync(ClusterMemberId sender, RaftMessage message)
    {
        switch (message.Kind)
        {
            case RaftRequest.PreVote:
                // An old term is no reason to refuse: the library learns of a later one only by standing, and the sender may be the only node whose log can win.
                var would = await PreVoteAsync(sender, Math.Max(message.Term + 1, Term), message.Index, message.IndexTerm, stateVersion: 0, CancellationToken.None);
                if (would.Value is not PreVoteResult.Accepted)
                    Succession.Refused(message.Term);
                return new(Outcome(would.Value is PreVoteResult.Accepted), would.Term, Index: 0);
            case RaftRequest.Vote:
                var vote = await VoteAsync(sender, message.Term, message.Index, message.IndexTerm, stateVersion: 0, CancellationToken.None);
                return new(Outcome(vote.Value), vote.Term, Index: 0);
            case RaftRequest.InstallSnapshot:
                var offer = new OfferedSnapshot(message.IndexTerm);
                var taken = await InstallSnapshotAsync(sender, message.Term, offer, message.Index, stateVersion: 0, CancellationToken.None);
                return new(Outcome(taken.Value is HeartbeatResult.Replicated or HeartbeatResult.ReplicatedWithLeaderTerm), taken.Term, message.Index);
            case RaftRequest.TakeOver:
                return new(Outcome(Succession.TryPromise(message.Term)), Term, Index: 0);
            default:
                throw new InvalidDataException($"A request of the unknown kind {message.Kind}; do all nodes run the same version?");
        }
    }

    private static RaftOutcome Outcome(bool accepted) => accepted ? RaftOutcome.Accepted : RaftOutcome.Refused;

    private void Serve(string name, RaftConnection connection)
    {
        _dialer.IsThere(name);
        new RaftService(this, _log, name, connection).Run();
    }

    /// <summary>Followers are connected to each other as well, so that an election finds the connections that it needs, whatever has become of names and routes with the leader.</summary>
    private async Task KeepInTouchAsync(CancellationToken token)
    {
        using var timer = new PeriodicTimer(InTouchEvery);
        try
        {
            do
            {
                await Task.WhenAll(Others.Select(other => other.KeepInTouchAsync(token)));
            }
            while (await timer.WaitForNextTickAsync(token));
        }
        catch (OperationCanceledException)
        {
            // This node stops.
        }
    }

    private async Task ConfigureAsync(MemberTable table)
    {
        var wanted = table.Voters.Select(static voter => voter.Name).ToHashSet(StringComparer.Ordinal);
        var change = await ChangeConfigurationAsync(CancellationToken.None);
        try
        {
            foreach (var member in change.Members.Values)
            {
                if (!wanted.Remove(member.Name))
                    change.MarkAsRemoved(member);
            }
            foreach (var name in wanted)
            {
                var isRemote = !string.Equals(name, _options.Name, StringComparison.Ordinal);
                change.MarkAsAdded(new(this, _log, _dialer, name, isRemote, _options.ElectionTimeout));
            }
        }
        finally
        {
            await change.DisposeAsync();
            Others = [.. Members.Where(static member => member.IsRemote)];
        }
    }

    private sealed class Configuration(ElectionSlot slot, TimeSpan electionTimeout) : IClusterMemberConfiguration
    {
        /// <summary>Of the lower timeout: heartbeats are as frequent on all nodes, twice in the election timeout.</summary>
        public double HeartbeatThreshold => electionTimeout / slot.Earliest / 2;

        public ElectionTimeout ElectionTimeout { get; } = new()
        {
            LowerValue = (int)slot.Earliest.TotalMilliseconds,
            UpperValue = (int)slot.Latest.TotalMilliseconds,
        };

        /// <summary>Rounds that may wait for a slow member before it counts as one that does not answer. A round that the other member misses waits behind them.</summary>
        public int MaxReplicationLag => 16;

        public bool Standby => false;

        public bool IsLeaderLeaseEnabled => false;
    }

    /// <summary>What a leader offers: the snapshot itself comes over a node link.</summary>
    private sealed class OfferedSnapshot(long term) : IRaftLogEntry
    {
        public long Term { get; } = term;

        public bool IsSnapshot => true;

        public bool IsReusable => true;

        public long? Length => 0;

        public ValueTask WriteToAsync<TWriter>(TWriter writer, CancellationToken token)
            where TWriter : DotNext.IO.IAsyncBinaryWriter
            => ValueTask.CompletedTask;
    }
}
