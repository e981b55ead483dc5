using System.Buffers;
using System.Runtime.InteropServices;
using AdvoCache.Core;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace AdvoCache.Log;

/// <summary>
/// The state machine that the Raft log drives: applies entries to the store, settles this node's submissions, tells the listener,
/// and takes snapshots. Invariant: only the log's applier changes the store, and always under <see cref="Gate"/>.
/// </summary>
internal sealed class ReplicatedStore : IEntryApplier, ICommandObserver
{
    internal const int GrowthBytes = 4 * 1024 * 1024;

    private readonly SubmissionQueue _submissions;
    private readonly SnapshotStore _snapshots;
    private readonly ClusterClock _clock;
    private readonly ILogger _logger;
    private readonly ApplyWaiters _waiters;
    private readonly HashSet<NodeRun> _ownRuns = [];
    private IApplyListener? _listener;
    private SheetStore _store = new();
    private long _appliedEntry;
    private long _growthBytes;
    private long _sizeBytes;
    private long _lockBytes;
    private (long Entry, long Term) _reaches;
    private LogIndex _membersVersion;
    private long _wakeBeforeMs;
    private NodeRun _joinedRun;

    internal ReplicatedStore(SubmissionQueue submissions, SnapshotStore snapshots, ClusterClock clock, ILogger logger)
    {
        _submissions = submissions;
        _snapshots = snapshots;
        Gate = snapshots.Gate;
        _clock = clock;
        _logger = logger;
        _waiters = new(() => AppliedEntry);
    }

    /// <summary>Held while the store is changed; hold it to read the store from another thread.</summary>
    internal FairLock Gate { get; }

    internal SheetStore Store => _store;

    /// <summary>Of the cluster whose log this is; none before its first entries.</summary>
    internal ClusterId ClusterId
    {
        get
        {
            using (Gate.EnterScope())
                return _store.ClusterId;
        }
    }

    /// <summary>The latest changes; to be used under <see cref="Gate"/>.</summary>
    internal ChangeHistory History { get; init; } = new(0, 0);

    /// <summary>The Raft index of the last entry that went through the store.</summary>
    internal long AppliedEntry => Volatile.Read(ref _appliedEntry);

    /// <summary><see cref="SheetStore.SizeBytes"/> behind that entry, for who cannot wait at the gate.</summary>
    internal long SizeBytes => Volatile.Read(ref _sizeBytes);

    /// <summary>The same for <see cref="SheetStore.LockBytes"/>.</summary>
    internal long LockBytes => Volatile.Read(ref _lockBytes);

    /// <summary>Raised when something comes due before <see cref="WakeBefore"/>.</summary>
    internal Signal DueSooner { get; } = new();

    /// <summary>Raised each time that entries of <see cref="GrowthBytes"/> were applied.</summary>
    internal Signal Grown { get; } = new();

    /// <summary>When the expiry loop means to look again, in cluster time.</summary>
    internal Moment WakeBefore
    {
        get => new(Volatile.Read(ref _wakeBeforeMs));
        set => Volatile.Write(ref _wakeBeforeMs, value.Milliseconds);
    }

    /// <summary>Set once, when this node cannot go on: its bytes are damaged, or written by a newer build.</summary>
    internal TaskCompletionSource<Exception> Broken { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ISnapshot? Snapshot => LatestSnapshot;

    internal SnapshotFile? LatestSnapshot => _snapshots.Latest;

    internal void Listen(IApplyListener listener) => _listener = listener;

    /// <summary>What the nodes told of their digests; to be used under <see cref="Gate"/>.</summary>
    internal DigestComparisons Comparisons { get; init; } = new("", NullLogger.Instance);

    /// <summary>Called with the entry of a comparison and the slice of which this node is to report the digest. Under <see cref="Gate"/>.</summary>
    internal Action<long, StateSlice> DigestOrdered { get; init; } = static (_, _) => { };

    /// <summary>Called when the cluster gave up the run that this node had joined with. Under <see cref="Gate"/>.</summary>
    internal Action RunLost { get; set; } = static () => { };

    /// <summary>Called with a new table of members before anybody hears that it was set. Under <see cref="Gate"/>.</summary>
    internal Action<LogIndex, ReadOnlyMemory<byte>> MembersSet { get; set; } = static (_, _) => { };

    /// <summary>Gets the leader's snapshot.</summary>
    internal Func<Stream, CancellationToken, Task> FetchSnapshot { get; init; } = static (_, _) => throw new IOException("There is no leader to get a snapshot from.");

    /// <summary>Ends what <see cref="FetchSnapshot"/> began.</summary>
    internal CancellationToken Stopping { get; init; }

    /// <summary>The state, yet to be completed, with the Raft entry and its term that it reaches up to.</summary>
    internal (StateCopy State, long Entry, long Term) BeginCopy()
    {
        using (Gate.EnterScope())
            return (new StateCopy(_store, new NativeBlocks()), _reaches.Entry, _reaches.Term);
    }

    internal void AddOwnRun(NodeRun run)
    {
        using (Gate.EnterScope())
            _ownRuns.Add(run);
    }

    /// <summary>To be called by the submission that joined the run, so under <see cref="Gate"/>.</summary>
    internal void Joined(NodeRun run) => _joinedRun = run;

    /// <summary>Answers all that waits for the log, and tells the listener that nothing more will come of it here.</summary>
    internal void CutOff()
    {
        using (Gate.EnterScope())
        {
            _submissions.FailAll();
            _listener?.CutOff();
        }
    }

    /// <summary>Loads the newest snapshot; to be called before the log is opened.</summary>
    internal void Restore()
    {
        if (_snapshots.LoadNewest() is not { } loaded)
            return;
        _store = loaded.Store;
        History.Restart(_store);
        _appliedEntry = loaded.Entry;
        _reaches = (loaded.Entry, loaded.Term);
        NoticeMembers();
        _logger.SnapshotLoaded(loaded.Entry, _store.Index.Value);
    }

    internal Task WaitForEntryAsync(long entry, CancellationToken token) => _waiters.WaitAsync(entry, token);

    public bool IsShort(ReadOnlyMemory<byte> payload, ref int budgetBytes)
        => payload.IsEmpty || (!_snapshots.IsDueWith(payload.Length) && EntryReader.IsShort(payload, _store.Expiry.NextDue, ref budgetBytes));

    public bool TryApply(long index, long term, ReadOnlyMemory<byte> payload, bool here)
    {
        if (payload.IsEmpty)
        {
            Advance(index);
            return true;
        }
        if (here && !Gate.TryEnter())
            return false;
        if (!here)
            Gate.Enter();
        try
        {
            Apply(index, term, payload);
        }
        finally
        {
            Gate.Exit();
        }
        _listener?.EntryApplied();
        Advance(index);
        _snapshots.EntryApplied(_store, index, term, payload.Length);
        NoteGrowth(payload.Length);
        return true;
    }

    public async ValueTask InstallAsync(long index, CancellationToken token)
    {
        LoadedSnapshot installed;
        try
        {
            installed = await _snapshots.InstallAsync(index, FetchSnapshot, Stopping, token);
        }
        catch (Exception cutOff) when (cutOff is (InvalidDataException or IOException) and not SnapshotAwaitedException)
        {
            // The leader offers it again.
            _logger.SnapshotNotReceived(cutOff.Message);
            throw;
        }
        catch (Exception broken) when (broken is not (OperationCanceledException or SnapshotAwaitedException))
        {
            Broken.TrySetResult(broken);
            throw;
        }
        Install(installed);
    }

    /// <summary>To be called between two entries. Completes when the new one is written, or has failed.</summary>
    internal Task ReplaceSnapshotAsync(SnapshotFile damaged)
    {
        _snapshots.Replace(damaged, _store, _reaches.Entry, _reaches.Term);
        return _snapshots.Idle;
    }

    public void ShowNewestSnapshot() => _snapshots.ShowNewest();

    public void DeleteSnapshotsBefore(long index) => _snapshots.DeleteOlderThan(index);

    void ICommandObserver.Advanced() => Tell(answered: false);

    void ICommandObserver.Applied(NodeRun run, ulong request, in Reply reply)
    {
        var answered = false;
        if (_store.MembersVersion != _membersVersion)
            NoticeMembers();
        if (_store.ToCompare is { } slice && Comparisons.TryBegin(_reaches.Entry, reply.Index, slice.Next, slice.Newest, isLive: _joinedRun != NodeRun.None))
            DigestOrdered(_reaches.Entry, slice);
        if (_store.DigestReport is { } report)
            Comparisons.Reported(report, _store.Nodes);
        if (_ownRuns.Contains(run) && _submissions.Settle(request) is { } submission)
        {
            submission.Applied(reply);
            answered = true;
        }
        Tell(answered);
    }

    private void Apply(long index, long term, ReadOnlyMemory<byte> payload)
    {
        _reaches = (index, term);
        var opensTerm = term > _store.Term;
        if (!_store.EnterTerm(term))
            return;
        if (!EntryReader.TryApply(payload, _store, this))
            throw DamagedLogException.Entry(index);
        if (opensTerm)
            _clock.Consider(term, _store.Now);
        else
            _clock.Follow(term, _store.Now);
        NoticeLostRun();
    }

    private void Install(LoadedSnapshot installed)
    {
        using (Gate.EnterScope())
        {
            _store = installed.Store;
            _reaches = (installed.Entry, installed.Term);
            History.Restart(_store);
            Comparisons.Forget();
            _clock.Follow(installed.Term, _store.Now);
            NoticeMembers();
            _submissions.FailSent();
            _listener?.StateReplaced();
            NoticeLostRun();
        }
        Advance(installed.Entry);
        _logger.SnapshotInstalled(installed.Entry, installed.Store.Index.Value);
    }

    private void Advance(long entry)
    {
        Volatile.Write(ref _sizeBytes, _store.SizeBytes);
        Volatile.Write(ref _lockBytes, _store.LockBytes);
        Volatile.Write(ref _appliedEntry, entry);
        _waiters.Release(entry);
        if (_store.Expiry.NextDue < WakeBefore)
            DueSooner.Raise();
    }

    private void NoteGrowth(int entryBytes)
    {
        _growthBytes += entryBytes;
        if (_growthBytes < GrowthBytes)
            return;
        _growthBytes = 0;
        Grown.Raise();
    }

    private void NoticeMembers()
    {
        _membersVersion = _store.MembersVersion;
        if (_membersVersion != LogIndex.None)
            MembersSet(_membersVersion, _store.Members);
    }

    private void NoticeLostRun()
    {
        if (_joinedRun == NodeRun.None || _store.IsJoined(_joinedRun))
            return;
        _joinedRun = NodeRun.None;
        // The new run first: who is sent away may be back before this line is through.
        RunLost();
        _listener?.RunLost();
    }

    private void Tell(bool answered)
    {
        foreach (ref readonly var happened in CollectionsMarshal.AsSpan(_store.Events))
        {
            History.Add(happened);
            _listener?.Happened(happened, answered);
        }
        _store.ClearEvents();
    }
}
