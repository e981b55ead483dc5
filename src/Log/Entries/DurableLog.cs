using System.Buffers;
using DotNext.IO;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Microsoft.Win32.SafeHandles;

namespace AdvoCache.Log;

/// <summary>
/// This node's Raft log: its entries in <see cref="SegmentedLog"/>, term and vote in <see cref="TermFile"/>. Raft uses all of it through
/// <see cref="LibraryLog"/>.
/// Invariant: what was acknowledged as appended is on the medium; what is committed is too, and is never overwritten.
/// </summary>
internal sealed class DurableLog : IAsyncDisposable
{
    /// <summary>Where it lies in a data directory.</summary>
    internal const string Folder = "log";

    /// <summary>Where its entries lie in that.</summary>
    internal const string EntriesFolder = "entries";

    private static readonly TimeSpan AppendAgainAfter = TimeSpan.FromMilliseconds(50);

    private readonly Lock _gate = new();
    private readonly IEntryApplier _applier;
    private readonly VolumeGuard _volume;
    private readonly SegmentedLog _entries;
    private readonly MediumSync _sync;
    private readonly ApplyLoop _apply;
    private readonly LibraryLog _library;
    private readonly Action<Exception> _failed;
    private Exception? _failure;
    private long _agreed;
    private long _startsAt;
    private long _commitAwaitedSince;
    private int _isTidying;
    private int _isCommittingBeside;

    /// <summary>Opens the log in a directory.</summary>
    /// <param name="directory">Of this log alone.</param>
    /// <param name="applier">What committed entries go to. Its snapshot is the one that the log begins behind.</param>
    /// <param name="volume">Says whether there is room.</param>
    /// <param name="failed">Called when this log can keep nothing any more.</param>
    /// <param name="sync">See <see cref="MediumSync"/>.</param>
    /// <exception cref="DamagedLogException">Entries are missing or damaged that were on the medium before.</exception>
    internal DurableLog(string directory, IEntryApplier applier, VolumeGuard volume, Action<Exception> failed, Action<SafeFileHandle>? sync = null)
    {
        _applier = applier;
        _volume = volume;
        _failed = failed;
        var snapshot = applier.Snapshot;
        var files = Path.Combine(directory, EntriesFolder);
        Directory.CreateDirectory(directory);
        Promises = new(directory, Fail);
        _library = LibraryLog.Create(this, Path.Combine(directory, "library"));
        _apply = new(applier, EntryAt, snapshot?.Index ?? 0) { EntryApplied = index => Applied?.Invoke(index), Failed = Fail };
        _entries = new(files, snapshot?.Index ?? 0, snapshot?.Term ?? 0, Fail);
        // An entry is taken in its term. A node that has forgotten that would vote once more in it.
        if (_entries.Last >= _entries.First && _entries.TermOf(_entries.Last) > Promises.Term)
            throw DamagedLogException.Directory(directory, $"its file of the term and the vote has gone or is damaged: it says term {Promises.Term}, the last entry is of term {_entries.TermOf(_entries.Last)}");
        Medium.SyncDirectory(directory);
        _sync = new(_gate, _entries, files, Fail, sync);
        _agreed = _entries.Last;
        _startsAt = snapshot?.Index ?? 0;
    }

    /// <summary>With each entry, on the thread that applied it: go on shortly.</summary>
    internal event Action<long>? Applied;

    /// <summary>Called with an entry when all up to it is committed, before that is applied. Without locks.</summary>
    internal Action<long> Committed { get; init; } = static _ => { };

    /// <summary>As Raft uses it.</summary>
    internal IPersistentState ForRaft => _library;

    /// <summary>The term and the vote.</summary>
    internal TermFile Promises { get; }

    /// <summary>The first entry that it still has, or will have.</summary>
    internal long FirstEntryIndex
    {
        get
        {
            lock (_gate)
                return _entries.First;
        }
    }

    internal long LastEntryIndex
    {
        get
        {
            lock (_gate)
                return _entries.Last;
        }
    }

    /// <summary>The last entry on this node's medium.</summary>
    internal long LastSyncedEntryIndex
    {
        get
        {
            lock (_gate)
                return _sync.Synced;
        }
    }

    internal long LastCommittedEntryIndex => _apply.Committed;

    /// <summary>
    /// Of a leader whose first entry is committed: no node has committed more (the read index; Raft thesis, 6.4). With the log in memory a follower may be ahead of it (docs/adr/0055).
    /// </summary>
    internal long ReadIndex => IsInMemory ? LastSyncedEntryIndex : LastCommittedEntryIndex;

    /// <summary>Whether what is written is on the medium at once.</summary>
    internal bool IsInMemory => _sync.IsInMemory;

    internal long LastAppliedEntryIndex => _apply.Applied;

    /// <summary>How long the medium has not answered.</summary>
    internal TimeSpan WaitsForMedium => _sync.Waits;

    /// <summary>Of a leader with entries that are not committed: how long none has been.</summary>
    internal TimeSpan WaitsForCommit => TimeSpan.FromMilliseconds(Environment.TickCount64 - Volatile.Read(ref _commitAwaitedSince));

    /// <summary>Applies what is known to be committed.</summary>
    internal async Task InitializeAsync(CancellationToken token)
    {
        // As with the entries: what failed to get to the medium before would count as being there.
        await Promises.UpdateTermAsync(Promises.Term, resetLastVote: false);
        // The entries of others may be there that were not committed; nothing is agreed yet but what this node knew.
        Commit(Math.Min(_entries.Committed, LastEntryIndex));
        await _apply.WaitAsync(LastCommittedEntryIndex, token);
        await Task.Yield(); // off the thread that applies
    }

    /// <summary>Adds an entry as the leader of a term; answers its index. It is on the medium when it is committed.</summary>
    /// <exception cref="IOException">There is no room, or the like; nothing was added.</exception>
    /// <exception cref="NotLeaderException">The term is over; nothing was added.</exception>
    internal long Append(long term, ReadOnlySpan<byte> payload)
    {
        lock (_gate)
        {
            // A leader that another has followed: its entry would stand where that one's belong, and count as agreed upon.
            if (term != Promises.Term)
                throw new NotLeaderException();
            return AppendHere(term, payload);
        }
    }

    /// <summary>The same as soon as the medium takes it.</summary>
    /// <param name="term">That this node leads in.</param>
    /// <param name="payload">Of the entry.</param>
    /// <param name="mayUseReserve">Whether it need not leave the room that is kept for what must always find some.</param>
    /// <param name="token">Ends the wait; nothing was added then.</param>
    /// <exception cref="NotLeaderException">The term is over; nothing was added.</exception>
    internal async ValueTask<long> AppendAsync(long term, ReadOnlyMemory<byte> payload, bool mayUseReserve, CancellationToken token)
    {
        while (true)
        {
            if (!mayUseReserve)
                await _volume.WaitForRoomAsync(payload.Length, token);
            try
            {
                return Append(term, payload.Span);
            }
            catch (IOException)
            {
                await Task.Delay(AppendAgainAfter, token);
            }
        }
    }

    /// <summary>
    /// Takes what the leader of a term sends. False: the term is over, or this log differs from the leader's before the entries.
    /// </summary>
    /// <param name="message">Tells where the entries belong.</param>
    /// <param name="entries">As they were sent. One that is here already with its term is passed over.</param>
    /// <param name="last">Of the entries that both logs have.</param>
    /// <param name="synced">Completes when they are on the medium: not before may they be acknowledged.</param>
    /// <exception cref="IOException">There is no room, or the like.</exception>
    /// <exception cref="DamagedLogException">The leader has another entry in the place of one that is here, and this node stops.</exception>
    internal bool TryFollow(in RaftMessage message, ReadOnlySpan<byte> entries, out long last, out Task synced)
    {
        last = message.Index;
        synced = Task.CompletedTask;
        if (!entries.IsEmpty)
            _volume.ThrowIfFull(entries.Length);
        lock (_gate)
        {
            ThrowIfFailed();
            // A vote for a later term sets the term first and then looks at the log, under this gate: so it sees these entries, or they are refused here.
            if (message.Term != Promises.Term)
                return false;
            ThrowIfGivenUp(message.Index, message.IndexTerm);
            if (!Agrees(message.Index, message.IndexTerm))
                return false;
            try
            {
                try
                {
                    while (RaftMessage.TryTakeEntry(ref entries, out var term, out var payload))
                    {
                        if (last + 1 > LastCommittedEntryIndex)
                            Take(last + 1, term, payload);
                        else
                            ThrowIfGivenUp(last + 1, term);
                        last++;
                    }
                }
                finally
                {
                    // What came until something failed stays, and not in memory alone.
                    _entries.WriteOut();
                    _sync.Begin();
                }
            }
            catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
            {
                throw Refused(refused);
            }
            if (last > _entries.Last)
                throw new IOException("Not all entries could be written.");
            _agreed = last;
            synced = _sync.WaitAsync(last);
            return true;
        }
    }

    /// <summary>Puts entries behind one into a message for a follower. False: this node does not lead in that term, or its log begins later.</summary>
    /// <param name="frame">Empty.</param>
    /// <param name="kind">Of the message.</param>
    /// <param name="term">That this node leads in.</param>
    /// <param name="after">The entry before those to send.</param>
    /// <param name="maxBytes">With so much there come no more; one may be larger. 0: none.</param>
    /// <param name="completesMajority">The follower and this node are a majority, so what a log in memory has is committed as soon as it is on that medium (docs/adr/0055).</param>
    /// <param name="last">The last entry in the message, or <paramref name="after"/>.</param>
    /// <param name="committed">What is committed when the follower has taken the message.</param>
    internal bool TryWriteMessage(
        ArrayBufferWriter<byte> frame, RaftRequest kind, long term, long after, int maxBytes, bool completesMajority, out long last, out long committed)
    {
        last = after;
        committed = LastCommittedEntryIndex;
        lock (_gate)
        {
            if (term != Promises.Term || after > _entries.Last || after < _entries.First - 1)
                return false;
            new RaftMessage(kind, term, after, _entries.TermOf(after), committed).Begin(frame);
            while (last < _entries.Last && frame.WrittenCount < maxBytes)
            {
                var entry = _entries.Get(++last);
                RaftMessage.Add(frame, entry.Term, PayloadOf(entry));
            }
            // Entries of earlier terms are not committed by being counted (Raft, 5.4.2). On a disk it would cost reads more than it gains (docs/adr/0072).
            var onBoth = Math.Min(last, _sync.Synced);
            if (completesMajority && IsInMemory && onBoth > committed && _entries.TermOf(onBoth) == term)
                RaftMessage.SetCommitted(frame, committed = onBoth);
            return true;
        }
    }

    /// <summary>Whether more than so many bytes are committed and not applied, the last entry of them aside.</summary>
    internal bool HasUnappliedOver(long bytes)
    {
        if (LastCommittedEntryIndex <= LastAppliedEntryIndex + 1)
            return false;
        lock (_gate)
        {
            // A snapshot that is being installed may have taken their place.
            var (next, last) = (Math.Max(LastAppliedEntryIndex + 1, _entries.First), LastCommittedEntryIndex);
            return next < last && _entries.BytesBetween(next, last) > bytes;
        }
    }

    /// <summary>Whether the log has that entry with that term.</summary>
    internal bool IsOfTerm(long index, long term)
    {
        lock (_gate)
            return index >= _entries.First && index <= _entries.Last && _entries.TermOf(index) == term;
    }

    /// <summary>
    /// Marks all as committed up to an entry of the leader of a term that a majority has, if this log has that very entry. True: <see cref="Apply"/> is to follow. If it is
    /// not on this node's medium yet, both happen when it is.
    /// </summary>
    internal bool TryCommitInTerm(long term, long index)
    {
        Task synced;
        lock (_gate)
        {
            // Entries of earlier terms are committed with the first one of this (Raft, 5.4.2). And another leader's may stand here by now.
            if (index <= LastCommittedEntryIndex || index > _entries.Last || _entries.TermOf(index) != term)
                return false;
            synced = _sync.WaitAsync(index);
        }
        if (synced.IsCompletedSuccessfully)
            return TryCommit(index);
        _ = CommitSlowAsync(index, synced, CancellationToken.None).AsTask();
        return false;
    }

    /// <summary>
    /// For a follower that hears of a commit in another way than by Raft, which it does not listen to while it syncs (docs/adr/0072). It never waits, as a write may hold the gate
    /// for long; and it may do nothing, as Raft brings the same news later.
    /// </summary>
    internal void CommitBesideSync(long term, long index)
    {
        if (index > LastCommittedEntryIndex && _sync.IsRunning && Interlocked.Exchange(ref _isCommittingBeside, 1) == 0)
            ThreadPool.UnsafeQueueUserWorkItem(static told => told.Log.CommitBeside(told.Term, told.Index), (Log: this, Term: term, Index: index), preferLocal: false);
    }

    /// <summary>Applies what is committed, on this thread if it is little. Hold no lock.</summary>
    internal void Apply()
    {
        _apply.Go();
        TidyIfDue();
    }

    /// <summary>Begins to delete the files that only save time: spare ones, and those that the newest snapshot stands for. Otherwise only more entries would free them, and those need room.</summary>
    internal void MakeRoom()
    {
        _applier.ShowNewestSnapshot();
        if (Interlocked.Exchange(ref _isTidying, 1) == 0)
            ThreadPool.UnsafeQueueUserWorkItem(static log => log.Tidy(keepsSpares: false), this, preferLocal: false);
    }

    /// <summary>Begins anew behind the leader's snapshot.</summary>
    /// <exception cref="IOException">It is not here yet; the leader offers it again. What fails once it is here ends this log.</exception>
    internal async ValueTask InstallAsync(long index, CancellationToken token)
    {
        await _apply.ClaimAsync();
        var applied = _apply.Applied;
        Task synced;
        try
        {
            if (index <= LastCommittedEntryIndex)
                throw new InvalidOperationException($"Entry {index} is committed already.");
            // What the log has up to there is put on the medium first: behind an installed snapshot it must not end before that.
            lock (_gate)
                synced = _sync.WaitAsync(_entries.Last);
            await synced.WaitAsync(token);
            await _applier.InstallAsync(index, token);
            var installed = _applier.Snapshot ?? throw new InvalidOperationException("There is no snapshot after it was installed.");
            applied = installed.Index;
            lock (_gate)
            {
                _entries.StartFrom(installed.Index, installed.Term);
                _sync.Cut(installed.Index);
                _sync.Begin();
                _agreed = installed.Index;
                synced = _sync.WaitAsync(_entries.Last);
            }
        }
        catch (Exception failure) when (_applier.Snapshot?.Index > _apply.Applied)
        {
            // The state may be the snapshot's by now, and the entries before it would be applied a second time.
            _apply.Fail(failure);
            Fail(failure);
            throw;
        }
        finally
        {
            _apply.Release(applied);
        }
        await synced;
        TidyIfDue();
    }

    /// <summary>Marks entries as committed, and applies them; answers how many. Not more than this node and the leader agree on.</summary>
    internal ValueTask<long> CommitAsync(long index, CancellationToken token)
    {
        Task synced;
        lock (_gate)
        {
            index = Math.Min(index, _agreed);
            synced = _sync.WaitAsync(index);
        }
        return synced.IsCompletedSuccessfully ? new(Commit(index)) : CommitSlowAsync(index, synced, token);
    }

    /// <summary>Completes when an entry has been applied, on the thread that applied it.</summary>
    internal Task WaitForApplyAsync(long index, CancellationToken token) => _apply.WaitAsync(index, token);

    /// <inheritdoc cref="ApplyLoop.BetweenEntriesAsync"/>
    internal Task<TResult> BetweenEntriesAsync<TResult>(Func<TResult> work) => _apply.BetweenEntriesAsync(work);

    /// <summary>Shows entries to the library, which looks at their terms and counts them. The snapshot alone if it stands for the first of them.</summary>
    internal ValueTask<TResult> ReadAsync<TResult>(ILogEntryConsumer<IRaftLogEntry, TResult> reader, long from, long to, CancellationToken token)
    {
        if (from > to)
            return reader.ReadAsync<StoredEntry, IReadOnlyList<StoredEntry>>([], null, token);
        IReadOnlyList<StoredEntry> found;
        long? snapshotIndex = null;
        lock (_gate)
        {
            if (_applier.Snapshot is { } snapshot && snapshot.Index >= from)
            {
                found = [new(snapshot)];
                snapshotIndex = snapshot.Index;
            }
            else if (from < _entries.First || to > _entries.Last)
            {
                return ValueTask.FromException<TResult>(new ArgumentOutOfRangeException(nameof(from), $"The log has {_entries.First} to {_entries.Last}."));
            }
            else
            {
                // Of a single one it wants the term, and the log may have dropped it a moment later.
                found = from == to ? [_entries.Get(from)] : new EntryRange(from, (int)(to - from + 1), LookUp);
            }
        }
        // Without the gate: the reader sends what it sees, and asks this log for that.
        return reader.ReadAsync<StoredEntry, IReadOnlyList<StoredEntry>>(found, snapshotIndex, token);

        StoredEntry LookUp(long index)
        {
            lock (_gate)
                return _entries.Get(index);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _apply.StopAsync(new ObjectDisposedException(nameof(DurableLog)));
        Volatile.Write(ref _isTidying, 1); // for good: the files may be another's by then
        try
        {
            await _library.DisposeAsync();
        }
        catch (IOException)
        {
            // It has nothing to write, and tries to all the same. The medium may take nothing any more.
        }
        lock (_gate)
        {
            try
            {
                _entries.WriteOut();
                _entries.WriteCommitted(LastCommittedEntryIndex);
            }
            catch (IOException)
            {
                // It only saves the next start from asking the others.
            }
            _sync.Close();
            _entries.Close();
        }
        Promises.Dispose();
    }

    /// <summary>Under the gate.</summary>
    private long AppendHere(long term, ReadOnlySpan<byte> payload)
    {
        ThrowIfFailed();
        if (LastCommittedEntryIndex == _entries.Last)
            Volatile.Write(ref _commitAwaitedSince, Environment.TickCount64);
        try
        {
            _entries.Append(term, payload, LastCommittedEntryIndex, _apply.Applied);
            _entries.WriteOut();
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw Refused(refused);
        }
        _sync.Begin();
        return _agreed = _entries.Last;
    }

    private IOException Refused(Exception why)
    {
        _volume.Refused(why);
        return why as IOException ?? new IOException(why.Message, why);
    }

    /// <summary>Under the gate.</summary>
    private void Take(long index, long term, ReadOnlySpan<byte> payload)
    {
        if (index > _entries.Last + 1)
            throw new ArgumentOutOfRangeException(nameof(index), $"The log ends at {_entries.Last}.");
        if (index <= LastCommittedEntryIndex)
            throw new InvalidOperationException($"Entry {index} is committed already.");
        if (index <= _entries.Last)
        {
            if (_entries.TermOf(index) == term)
            {
                ThrowIfOther(index, payload);
                return;
            }
            _entries.CutAfter(index - 1);
            _sync.Cut(index - 1);
            _agreed = Math.Min(_agreed, index - 1);
        }
        _entries.Append(term, payload, LastCommittedEntryIndex, _apply.Applied);
    }

    /// <summary>Whether the leader's log is this one up to an entry of its. What is committed, all leaders have. Under the gate.</summary>
    private bool Agrees(long index, long term)
        => index <= LastCommittedEntryIndex || (index <= _entries.Last && _entries.TermOf(index) == term);

    /// <summary>
    /// A leader has all that is committed, unless a majority came back with older copies of its directories. Then this node would go on with a state that the others have not. Under the gate.
    /// </summary>
    private void ThrowIfGivenUp(long index, long leadersTerm)
    {
        // A leader that was restarted may not know the term of the entry before its first.
        if (index > LastCommittedEntryIndex || index < _entries.First || leadersTerm == RaftMessage.NoTerm || _entries.TermOf(index) == leadersTerm)
            return;
        var givenUp = DamagedLogException.GivenUp(index);
        Fail(givenUp);
        throw givenUp;
    }

    /// <summary>An index and a term name one entry, or Raft is broken: then this node stops before it acknowledges what it has not.</summary>
    private void ThrowIfOther(long index, ReadOnlySpan<byte> payload)
    {
        if (PayloadOf(_entries.Get(index)).SequenceEqual(payload))
            return;
        var broken = DamagedLogException.Entry(index);
        Fail(broken);
        throw broken;
    }

    private long Commit(long index)
    {
        var before = LastCommittedEntryIndex;
        if (TryCommit(index))
            Apply();
        return Math.Max(0, index - before);
    }

    private void CommitBeside(long term, long index)
    {
        var commits = TryCommitInTerm(term, index);
        Volatile.Write(ref _isCommittingBeside, 0);
        if (commits)
            Apply();
    }

    private bool TryCommit(long index)
    {
        if (!_apply.TryCommit(index))
            return false;
        Volatile.Write(ref _commitAwaitedSince, Environment.TickCount64);
        Committed(index);
        return true;
    }

    private async ValueTask<long> CommitSlowAsync(long index, Task synced, CancellationToken token)
    {
        await synced.WaitAsync(token);
        return Commit(index);
    }

    private void TidyIfDue()
    {
        if (_applier.Snapshot is { } snapshot && snapshot.Index > Volatile.Read(ref _startsAt) && Interlocked.Exchange(ref _isTidying, 1) == 0)
            ThreadPool.UnsafeQueueUserWorkItem(static log => log.Tidy(keepsSpares: true), this, preferLocal: false);
    }

    /// <summary>Lets go of what the snapshot stands for.</summary>
    private void Tidy(bool keepsSpares)
    {
        try
        {
            if (_applier.Snapshot is not { } snapshot)
                return;
            List<Segment> covered;
            lock (_gate)
            {
                covered = _entries.TakeBefore(Math.Min(snapshot.Index, _apply.Applied));
                _startsAt = snapshot.Index;
            }
            _entries.Spares.Replace(keepsSpares ? covered : []);
            if (!keepsSpares)
                covered.ForEach(static segment => segment.Delete());
            _applier.DeleteSnapshotsBefore(snapshot.Index);
        }
        catch (Exception failed)
        {
            Fail(failed);
        }
        finally
        {
            Volatile.Write(ref _isTidying, 0);
        }
    }

    /// <summary>Under the gate. Raft would take a failure for the other node's, and try for ever.</summary>
    private ReadOnlySpan<byte> PayloadOf(in StoredEntry entry)
    {
        try
        {
            return entry.Payload.Span;
        }
        catch (IOException unreadable)
        {
            Fail(unreadable);
            throw;
        }
    }

    private StoredEntry EntryAt(long index)
    {
        lock (_gate)
            return _entries.Get(index);
    }

    /// <summary>May be called under the gate.</summary>
    private void Fail(Exception failure)
    {
        _sync?.TryFail(failure); // there is none yet while the files are opened
        if (Interlocked.CompareExchange(ref _failure, failure, null) is not null)
            return;
        ThreadPool.QueueUserWorkItem(
            static told =>
            {
                told.Log._apply.Fail(told.Failure);
                told.Log._failed(told.Failure);
            },
            (Log: this, Failure: failure),
            preferLocal: false);
    }

    private void ThrowIfFailed()
    {
        if (Volatile.Read(ref _failure) is { } failure)
            throw new IOException($"The log keeps nothing any more: {failure.Message}", failure);
    }
}
