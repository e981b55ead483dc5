using System.Net.Sockets;
using System.Net.WebSockets;
using System.Text;
using AdvoCache.Core;
using Microsoft.Extensions.Logging;

namespace AdvoCache.Log;

/// <summary>
/// One node of the replicated cache: takes commands, applies the log, confirms reads. The one door of this project.
/// Invariant: a command's outcome is told by this node's own apply, so replies and events leave it in log order.
/// </summary>
public sealed partial class CacheNode : IAsyncDisposable
{
    /// <summary>Behind <see cref="PassReadBarrierAsync"/> so many gets may go on on an event loop under any load; more only under little.</summary>
    public const int FewGets = ReadGroup.FewGets;

    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(10);

    private readonly NodeOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly SubmissionQueue _submissions;
    private readonly TouchedEntries _touched = new();
    private readonly SnapshotStore _snapshots;
    private readonly ReplicatedStore _store;
    private readonly SliceHasher _hasher;
    private readonly VolumeGuard _volume;
    private readonly ReadBarrier _reads;
    private readonly Eviction _eviction;
    private readonly LinkServer _linkServer;
    private readonly Leadership _leadership = new();
    private readonly MajorityWatch _majority;
    private readonly MemberDirectory _members;
    private readonly MembershipChanges _membership;
    private readonly RaftPeers _peers;
    private readonly Admission _admission;
    private readonly ILoggerFactory _loggers;
    private readonly DurableLog _log;
    private readonly FileStream _directoryLock;
    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationTokenSource _leaving = new();
    private readonly List<Task> _loops = [];
    private readonly TaskCompletionSource _takesPart = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Socket? _raftPort;
    private RaftNode? _raft;
    private readonly SemaphoreSlim _digesting = new(1);
    private (LogIndex Index, string Digest) _digest;
    /// <summary>Tells this process's links from those of an earlier one; unlike the run it never changes.</summary>
    private readonly ulong _linkId = DrawnId.Next();
    private volatile NodeRunHolder _run;
    private long _joins;

    /// <summary>Opens the data directory and reads the state from it.</summary>
    /// <exception cref="IOException">The directory cannot be used, or another process uses it.</exception>
    /// <exception cref="UnauthorizedAccessException">The directory cannot be written to.</exception>
    /// <exception cref="DivergedException">The directory's state was found to differ from the other nodes'.</exception>
    /// <exception cref="RemovedException">The node has no part in its cluster any more.</exception>
    public CacheNode(NodeOptions options, TimeProvider time, ILoggerFactory loggers)
    {
        _options = options;
        _time = time;
        _loggers = loggers;
        _logger = loggers.CreateLogger("AdvoCache.Log");
        _directoryLock = LockDirectory(options.DataDirectory);

        // Before anything in it is read or tidied up.
        DivergedMark.ThrowIfPresent(options.DataDirectory);
        _members = MemberDirectory.Open(options);
        if (_members.IsAdmitted)
        {
            LogMark.ThrowIfGone(options.DataDirectory);
            _members.ThrowIfRemoved();
        }
        else
            DiscardUnfinished();

        Clock = new(time);
        _submissions = new(time, options.RequestTimeout);
        _volume = new(options.DataDirectory, time, _logger);
        var retention = new LogRetention(
            name => Leading is { } led ? _raft?.Replication.Matched(name, led.Term) : null,
            entry => Leading is { } led && _raft?.Replication.AnyLags(led.Term, entry) is true,
            RoomBytes,
            _logger);
        var distance = new SnapshotDistance(options.SnapshotLogBytes) { RoomBytes = RoomBytes };
        _snapshots = new(Path.Combine(options.DataDirectory, SnapshotStore.Folder), distance, _logger)
        {
            FirstAfter = _members.Table.PartUpTo(options.Name),
            Retention = retention,
        };
        _hasher = new(options.Name, _snapshots.Gate, report => SubmitAsync(report, SessionId.None), time, _logger, _stopping.Token);
        _store = new(_submissions, _snapshots, Clock, _logger)
        {
            RunLost = Rejoin,
            MembersSet = MembersSet,
            FetchSnapshot = FetchSnapshotAsync,
            Stopping = _stopping.Token,
            History = new(options.HistoryChanges, options.HistoryBytes),
            Comparisons = new(options.Name, _logger) { DataDirectory = options.DataDirectory },
            DigestOrdered = _hasher.Begin,
        };
        _peers = new(_members, options.Secret) { Cluster = () => _store.ClusterId };
        _run = NewRun();
        _store.Restore();

        _log = new(Path.Combine(options.DataDirectory, DurableLog.Folder), _store, _volume, failure => _store.Broken.TrySetResult(failure)) { Committed = _submissions.Work.Release };
        _snapshots.ThrowIfDamagedBeyond(_log.LastEntryIndex);
        LogMark.Leave(options.DataDirectory);
        _reads = new(_store, () => Route, () => _raft?.IsNear is true, time, options.RequestTimeout, _logger);
        // Who has just joined, and says that it is ready, has heard from a majority too.
        _majority = new(() => _reads.Confirmations + Volatile.Read(ref _joins), _reads.ProbeAsync, ContactChanged, time, options.Isolation);
        _eviction = new(this, _store, Clock, time, options.CleanupInterval);
        _membership = new(_members, () => Leading, change => SubmitAsync(change, SessionId.None), SuspectAsync, time, options.RequestTimeout);
        _admission = new(_members, options.Secret, _snapshots, time, _logger);
        var joins = new JoinServer(_members, _peers, _log, _store, retention, _membership, () => IsLeading, _logger);
        _linkServer = new(_peers, () => Leading, joins, new(_log, _store, retention, _volume, time, _logger), Gossip, _logger);
    }

    /// <summary>This node's reading of cluster time.</summary>
    public ClusterClock Clock { get; }

    /// <summary>The run that new sessions belong to; it changes when the cluster gave this node up.</summary>
    public NodeRun Run => _run.Value;

    /// <summary>Completes when this node cannot go on, with the reason.</summary>
    public Task<Exception> Broken => _store.Broken.Task;

    /// <summary>Whether this node leads and takes the others' requests.</summary>
    public bool IsLeading => Leading is not null;

    public bool IsStopping => _stopping.IsCancellationRequested;

    /// <summary>The latest changes that this node applied; for use inside <see cref="Read{TArgument,TResult}"/> or a <see cref="Submission"/>.</summary>
    public ChangeHistory History => _store.History;

    /// <summary>What the nodes of the cluster tell each other beside the log. It does not outlive the processes.</summary>
    public GossipSet Gossip { get; } = new();

    /// <summary>Whether writes are held back because the log's volume is full.</summary>
    public bool IsVolumeFull => _volume.IsFull;

    /// <summary>See <see cref="NodeOptions.MaxDataBytes"/>.</summary>
    public long MaxDataBytes => _options.MaxDataBytes;

    /// <summary><see cref="SheetStore.LockBytes"/> as this node has applied them.</summary>
    public long LockBytes => _store.LockBytes;

    /// <summary>Whether the commands that wait for the log take 16 MiB, or an eighth of <see cref="MaxDataBytes"/>: who has much under way is to wait for it.</summary>
    public bool IsCongested => _submissions.PendingBytes >= Math.Min(SubmissionQueue.CongestedBytes, MaxDataBytes / 8);

    /// <summary>Whether no majority has answered this node for <see cref="NodeOptions.Isolation"/>: then it takes nothing from clients.</summary>
    public bool IsCutOff => _majority.IsCutOff;

    /// <summary>Whether this node leads and all its followers have gone: nothing is committed unless one comes back.</summary>
    public bool IsDeserted => _raft is { IsDeserted: true };

    internal LeaderTerm? Leading { get; private set; }

    private IReadRoute? Route { get; set; }

    /// <summary>Starts the log, then takes part in the cluster. Returns before there is a leader.</summary>
    /// <exception cref="SocketException">The Raft port is taken, or the like.</exception>
    public async Task StartAsync(IApplyListener listener, CancellationToken token)
    {
        // Before the others are asked for anything: one that was let in and cannot take part is in the way of every other change of the members.
        _raftPort = RaftListener.Bind(new(_options.RaftBind, _options.RaftPort));
        _volume.LookAgain(); // for RoomBytes, while the log is replayed
        await _log.InitializeAsync(token);
        Clock.StandAt(Read(0, static (store, _) => store.Now));
        _store.Listen(listener);
        SayIfMembersDiffer();
        Join();
        if (_options.Members.Count == 1 && !_members.IsAdmitted)
            _members.Admit(incarnation: 0);
        // What goes wrong here is told to who starts the node.
        if (_members.IsAdmitted)
            await StartRaftAsync(token);
        _loops.Add(AdmitAsync());
        var supervisor = new Supervisor(_time, _logger, _stopping.Token);
        _loops.Add(supervisor.RunAsync(FollowLeadershipAsync));
        _loops.Add(supervisor.RunAsync(_reads.RunAsync));
        _loops.Add(supervisor.RunAsync(_majority.RunAsync));
        _loops.Add(supervisor.RunAsync(KeepVolumeDutyAsync));
        _loops.Add(supervisor.RunAsync(HousekeepAsync));
        _loops.Add(supervisor.RunAsync(FlushTouchesAsync));
        _loops.Add(supervisor.RunAsync(LearnOfMembersAsync));
    }

    /// <summary>
    /// Queues a command for the log. False: too many wait already, or it is a session's and this node is cut off; the submission hears
    /// nothing then. Never ask for a session under the store's gate, nor with another lock held: the log's loop may go on here.
    /// </summary>
    public bool TrySubmit<TCommand>(in TCommand command, SessionId by, Submission submission, Precedence precedence = default)
        where TCommand : struct, ICommand<TCommand>
        => (by == SessionId.None || !IsCutOff) && _submissions.TrySubmit(command, by == SessionId.None ? Run : by.Node, by, submission, precedence);

    /// <summary>Queues a command and awaits its reply; null when no majority answered in time.</summary>
    public Task<Reply?> SubmitAsync<TCommand>(in TCommand command, SessionId by)
        where TCommand : struct, ICommand<TCommand>
    {
        var submission = new AwaitedSubmission();
        return TrySubmit(command, by, submission) ? submission.Outcome : Task.FromResult<Reply?>(null);
    }

    /// <summary>After this, <see cref="Read{TArgument,TResult}"/> sees every change acknowledged before the call; false: not confirmed in time.</summary>
    /// <param name="gets">How many the caller answers then; null: it does something that may take longer.</param>
#if PLANTED_BUGS
    public ValueTask<bool> PassReadBarrierAsync(int? gets = null) => Planted.Has(Planted.WeakReads) ? new(true) : _reads.PassAsync(gets);
#else
    public ValueTask<bool> PassReadBarrierAsync(int? gets = null) => _reads.PassAsync(gets);
#endif

    /// <summary>Ends what is due by this node's clock, on all nodes; returns when this node has applied it (false: not in time).</summary>
    public Task<bool> EvictDueAsync() => _eviction.EvictDueAsync();

    /// <summary>Reads the store between two entries. Keep it short: the applier waits.</summary>
    public TResult Read<TArgument, TResult>(TArgument argument, Func<SheetStore, TArgument, TResult> read)
    {
        using (_store.Gate.EnterScope())
            return read(_store.Store, argument);
    }

    /// <summary>Whether a client of the sheet may ask for that lock: all locks share a quarter of <see cref="MaxDataBytes"/>.</summary>
    public bool HasRoomForLock(SheetNumber sheet, ReadOnlyMemory<byte> key)
    {
        var limit = new LockLimit(MaxDataBytes / 4);
        return limit.AdmitsAll(LockBytes) || Read((limit, sheet, key), static (store, asked) => asked.limit.Admits(store, asked.sheet, asked.key.Span));
    }

    /// <summary>Notes that entries of a sheet were read, in this order, for the LRU order of all nodes. <see cref="Entry.NoSlot"/> is passed over.</summary>
    public void Touch(SheetNumber sheet, params ReadOnlySpan<int> slots) => _touched.Add(sheet, slots);

    /// <summary>How often the served end of a node link is to send a ping.</summary>
    public static TimeSpan LinkKeepAliveInterval => LinkSocket.KeepAliveInterval;

    /// <summary>How long it is to wait for the pong.</summary>
    public static TimeSpan LinkKeepAliveTimeout => LinkSocket.KeepAliveTimeout;

    /// <summary>Serves another node's link, and calls <paramref name="proven"/> once that has shown the secret; completes when it ends.</summary>
    public Task ServeLinkAsync(WebSocket webSocket, Action proven, CancellationToken token) => _linkServer.ServeAsync(webSocket, proven, token);

    /// <summary>The leader that this node knows of, if any.</summary>
    public ClusterMember? Leader
        => _raft?.Leader is { } leader ? _members.Table.Find(leader.Name) : null;

    /// <summary>The members of the cluster as this node knows them.</summary>
    public IReadOnlyList<ClusterMember> Members => _members.Table.Members;

    public NodeStatus Status()
    {
        var (index, sheets, sessions, agreed, differ) = Read(
            _store.Comparisons,
            static (store, comparisons) => (store.Index, store.SheetCount, store.SessionCount, comparisons.LastAgreed, comparisons.LastDiffering));
        return new()
        {
            Role = Leading is not null ? "leader" : _raft is null || _admission.WaitsFor is not null ? "joining" : Leader is null ? "candidate" : "follower",
            Leader = Leader?.Name,
            Followers = Leading is { } led ? _raft?.Replication.FollowersIn(led.Term) ?? [] : [],
            Term = _log.Promises.Term,
            WaitsFor = _admission.WaitsFor,
            Applied = index,
            LogEntry = _store.AppliedEntry,
            IsReady = Route is not null && _run.IsJoined && !IsCutOff && !IsVolumeFull,
            IsCutOff = IsCutOff,
            Sheets = sheets,
            Sessions = sessions,
            Pending = _submissions.Pending,
            DigestsAgreed = agreed,
            DigestsDiffer = differ,
        };
    }

    /// <summary>The digest of the state and the index it is of.</summary>
    public async Task<(LogIndex Index, string Digest)> DigestAsync()
    {
        // One at a time, and one for all who have asked before it began; and not on this thread, whose socket Raft may want.
        var asked = Read(0, static (store, _) => store.Index);
        await _digesting.WaitAsync();
        await Task.Yield();
        try
        {
            if (_digest.Digest is not null && _digest.Index >= asked)
                return _digest;
            using var state = _store.BeginCopy().State;
            state.Complete(_store.Gate.PassThrough);
            return _digest = (state.Index, StateDigest.Of(state));
        }
        finally
        {
            _digesting.Release();
        }
    }

    /// <summary>
    /// Prepares the stop: if this node leads and another can take over, it gives the leadership up, and this returns when that one takes this node's requests, so that they are not
    /// lost with it; or after the limit.
    /// </summary>
    public async Task HandOverAsync(TimeSpan limit)
    {
        if (_raft is not { } raft || raft.Members.Count == 1)
            return;
        await _leaving.CancelAsync();
        using var late = new CancellationTokenSource(limit, _time);
        try
        {
            var isReplaced = await raft.Succession.StopAsync(late.Token);
            while (isReplaced && Route is not LinkClient)
                await Task.Delay(LookAgainAfter, _time, late.Token);
        }
        catch (OperationCanceledException)
        {
            // Nobody took over. The others will elect among themselves when they can.
        }
    }

    /// <summary>Returns when no other node needs this one for its last answers: when it does not lead, or the others have gone; or after the limit.</summary>
    public async Task LeaveLastAsync(TimeSpan limit)
    {
        var began = _time.GetTimestamp();
        while (_raft is { LeadsOthers: true } && _time.GetElapsedTime(began) < limit)
            await Task.Delay(LookAgainAfter, _time, CancellationToken.None);
    }

    /// <summary>Fails whatever waits, reads and writes: the node stops and cannot wait longer.</summary>
    public void GiveUp()
    {
        _reads.Close();
        using (_store.Gate.EnterScope())
            _submissions.FailAll();
    }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await Task.WhenAll(_loops);
        using (_store.Gate.EnterScope())
            _submissions.FailAll();
        if (_raft is not null)
            await _raft.DisposeAsync();
        _raftPort?.Dispose();
        await _log.DisposeAsync();
        await _snapshots.Idle;
        await _hasher.Idle;
        await _directoryLock.DisposeAsync();
        _leaving.Dispose();
        _stopping.Dispose();
    }

    private static FileStream LockDirectory(string directory)
    {
        // Keys and values are in it as they are.
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(directory);
        else
            Directory.CreateDirectory(directory, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return new(Path.Combine(directory, "lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
    }

    private async Task KeepVolumeDutyAsync(CancellationToken token)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(token, _leaving.Token);
        try
        {
            await _takesPart.Task.WaitAsync(either.Token);
            await new VolumeDuty(_raft!, _log, _volume, _options.NodeLostAfter, _time, _logger).RunAsync(either.Token);
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            // This node stops and may stand aside for that; nothing is to call it back.
            await Task.Delay(Timeout.InfiniteTimeSpan, token);
        }
    }

    private void ContactChanged(bool cutOff)
    {
        if (cutOff)
        {
            if (_reads.Confirmations > 0)
                _logger.CutOff((long)_options.Isolation.TotalMilliseconds);
            else
                _logger.NotYetInTouch((long)_options.Isolation.TotalMilliseconds);
            _reads.Close();
            _store.CutOff();
        }
        else
        {
            _logger.BackInTouch();
            _reads.Open();
        }
    }

    private NodeRunHolder NewRun()
    {
        var run = new NodeRun(DrawnId.Next());
        _store.AddOwnRun(run);
        return new(run);
    }

    /// <summary>Announces this run, in front of everything that its sessions will ask for.</summary>
    private void Join()
    {
        var run = _run;
        // First, since it may fail before this goes on.
        run.IsAnnounced = true;
        if (!TrySubmit(
            new JoinNode(run.Value, Encoding.UTF8.GetBytes(_options.Name), (long)_options.SheetLinger.TotalMilliseconds),
            SessionId.None,
            new Joining(this, run)))
        {
            run.IsAnnounced = false;
        }
    }

    /// <summary>The cluster gave this node's run up; a new one joins. Called by the applier.</summary>
    private void Rejoin()
    {
        _logger.RunLost();
        _run = NewRun();
        Join();
    }

    /// <summary>For a log that is longer than it has to be. A volume in memory may promise more than this process is allowed (docs/adr/0086).</summary>
    private long RoomBytes() => _log.IsInMemory ? Math.Min(_volume.RoomLeft, MaxDataBytes / 2) : _volume.RoomLeft;

    /// <summary>Answers what waited too long, and sees to it that this node's run joins. Nothing here may wait for another node.</summary>
    private async Task HousekeepAsync(CancellationToken token)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100), _time);
        while (await timer.WaitForNextTickAsync(token))
        {
            // Under the gate, so that a connection's failures and replies keep the order of its requests.
            using (_store.Gate.EnterScope())
                _submissions.FailOverdue();
            if (!_run.IsAnnounced)
                Join();
            if (_raft?.Failure is { } failure)
                _store.Broken.TrySetResult(failure);
        }
    }

    private sealed class NodeRunHolder(NodeRun value)
    {
        internal NodeRun Value { get; } = value;

        /// <summary>Its joining is on its way or done.</summary>
        internal bool IsAnnounced { get; set; }

        internal bool IsJoined { get; set; }
    }

    private sealed class Joining(CacheNode node, NodeRunHolder run) : Submission
    {
        protected internal override void Applied(in Reply reply)
        {
            Interlocked.Increment(ref node._joins);
            run.IsJoined = true;
            node._store.Joined(run.Value);
        }

        protected internal override void Failed(bool maybe) => run.IsAnnounced = false;
    }
}
