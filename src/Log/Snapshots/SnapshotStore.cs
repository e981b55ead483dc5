using System.Diagnostics;
using System.Globalization;
using AdvoCache.Core;
using Microsoft.Extensions.Logging;

namespace AdvoCache.Log;

/// <summary>
/// The snapshots of one data directory. One is taken when the log has grown enough since the last, written beside the running node and
/// only then shown to the log, which drops what it covers. Invariant: <see cref="Latest"/> is complete and on the medium.
/// </summary>
internal sealed class SnapshotStore
{
    /// <summary>Where they lie in a data directory.</summary>
    internal const string Folder = "snapshots";

    private const string Suffix = ".snapshot";
    private const string PartSuffix = ".part";

    /// <summary>
    /// So many entries the log keeps behind a snapshot, or a quarter of the least bytes between two: a follower that is a little behind when one is
    /// taken goes on from the log, and only one that is far behind has to fetch the whole state.
    /// </summary>
    internal const long MaxEntriesBehind = 10_000;

    private const int BehindPart = 4;

    /// <summary>Blocks with less are gathered before they are written; those of entries have more, and are not copied once again.</summary>
    private const int SmallBytes = 4 * 1024;

    private readonly string _directory;
    private readonly SnapshotDistance _distance;
    private readonly ILogger _logger;

    /// <summary>Held to change which snapshot is shown or held back: an older one must not take a newer one's place.</summary>
    private readonly Lock _showing = new();
    private volatile SnapshotFile? _latest;
    /// <summary>On the medium, and not shown to the log yet.</summary>
    private volatile SnapshotFile? _heldBack;
    private Task _writing = Task.CompletedTask;
    private Task<LoadedSnapshot>? _receiving;
    private long? _lackedRoomAt;
    private string? _newestDamaged;
    private long _bytesSince;
    private long _entriesSince;
    private double _nextAfter = 1;

    internal SnapshotStore(string directory, SnapshotDistance distance, ILogger logger)
    {
        _directory = directory;
        _distance = distance;
        _logger = logger;
        Directory.CreateDirectory(directory);
        foreach (var part in Directory.EnumerateFiles(directory, "*" + PartSuffix))
            File.Delete(part);
        // The log lets go of what a snapshot covers, and a process that was killed may not have got its name to the medium.
        Medium.SyncDirectory(directory);
    }

    internal SnapshotFile? Latest => _latest;

    /// <summary>Held to read or change the state that snapshots are taken of, and while one is: others borrow from it too.</summary>
    internal FairLock Gate { get; } = new();

    /// <summary>How long the log waits for a snapshot on its way: shorter than an election timeout, in which Raft wants an answer.</summary>
    internal TimeSpan InstallWait { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>How long none is fetched after one that did not fit: the leader offers it with every heartbeat, and reads all of it for each try.</summary>
    internal TimeSpan NoRoomPause { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The part of the usual distance, up to 1, after which the first snapshot is taken. All nodes apply the same, so with a part of its own each goes on to take
    /// its snapshots when the others do not, and a majority has its processors for the clients.
    /// </summary>
    internal double FirstAfter { init => _nextAfter = value; }

    /// <summary>Holds a snapshot back for longer while a node catches up.</summary>
    internal LogRetention? Retention { get; init; }

    /// <summary>Waits for a snapshot being written.</summary>
    internal Task Idle => _writing;

    internal LoadedSnapshot? LoadNewest()
    {
        foreach (var path in Files().OrderDescending(StringComparer.Ordinal))
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, 256 * 1024);
            if (SnapshotFormat.Read(file) is { } loaded)
            {
                _latest = new(path, loaded.Entry, loaded.Term, file.Length);
                return loaded;
            }
            _logger.SnapshotDamaged(Path.GetFileName(path));
            _newestDamaged ??= path;
        }
        return null;
    }

    /// <summary>A snapshot that <see cref="LoadNewest"/> passed over must be made up for by the log: else the node would vote as if it had forgotten nothing.</summary>
    /// <exception cref="DamagedLogException">The log ends before it.</exception>
    internal void ThrowIfDamagedBeyond(long lastEntry)
    {
        if (_newestDamaged is { } path && string.CompareOrdinal(path, PathOf(lastEntry)) > 0)
            throw DamagedLogException.Directory(_directory, $"the snapshot {Path.GetFileName(path)} is damaged, and the entries end before it, at {lastEntry}");
    }

    /// <summary>Counts an applied entry, and takes a snapshot when it is time. Called by the applier, so that the store cannot change meanwhile.</summary>
    internal void EntryApplied(SheetStore store, long entry, long term, int bytes)
    {
        // The log came this far without it.
        if (_receiving is { IsCompletedSuccessfully: true } received && received.Result.Entry <= entry)
        {
            _receiving = null;
            Discard(ReceivedPath);
        }
        _bytesSince += bytes;
        _entriesSince++;
        if (IsDue(_bytesSince, _entriesSince))
            Take(store, entry, term);
        else if (_heldBack is { } heldBack && !IsLogNeededBefore(heldBack))
            ShowNewest();
    }

    /// <summary>Makes the one that is held back the <see cref="Latest"/>, if there is one. For any thread.</summary>
    internal void ShowNewest()
    {
        lock (_showing)
            (_latest, _heldBack) = (_heldBack ?? _latest, null);
    }

    /// <summary>Whether the next entry, with so many bytes, may be the one behind which a snapshot is taken; that takes long.</summary>
    internal bool IsDueWith(int bytes) => IsDue(_bytesSince + bytes, _entriesSince + 1);

    /// <summary>Takes a snapshot, and shows it to the log when that has gone on from it for a while.</summary>
    internal void Take(SheetStore store, long entry, long term)
    {
        _bytesSince = _entriesSince = 0;
        _nextAfter = 1;
        StateCopy state;
        using (Gate.EnterScope())
            state = new(store, new NativeBlocks());
        // Not in the pool, where others would wait for it.
        _writing = Task.Factory.StartNew(() => Write(state, entry, term), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>Takes a snapshot in place of one that has gone bad, unless a newer one is there or under way. For whoever is in the applier.</summary>
    internal void Replace(SnapshotFile damaged, SheetStore store, long entry, long term)
    {
        // In the order in which a snapshot passes through them.
        if (_writing.IsCompleted && _heldBack is null && _latest == damaged)
            Take(store, entry, term);
    }

    /// <summary>
    /// Gets the leader's snapshot and reads the state from it, beside the running node: it becomes this node's own when the log installs it.
    /// </summary>
    /// <exception cref="InvalidDataException">What came is no intact snapshot.</exception>
    internal Task<LoadedSnapshot> ReceiveAsync(Func<Stream, CancellationToken, Task> receive, CancellationToken token)
        => _receiving = Task.Run(() => FetchAsync(receive, token), token);

    /// <summary>
    /// Makes the received snapshot of this entry this node's own. As long as it has not been received, waits a moment and fails: the leader
    /// offers it again.
    /// </summary>
    /// <exception cref="IOException">It is not here yet.</exception>
    /// <exception cref="InvalidDataException">It came damaged.</exception>
    internal async Task<LoadedSnapshot> InstallAsync(long entry, Func<Stream, CancellationToken, Task> receive, CancellationToken stopping, CancellationToken token)
    {
        await _writing;
        if (_lackedRoomAt is { } failedAt && Stopwatch.GetElapsedTime(failedAt) < NoRoomPause)
            throw new SnapshotAwaitedException();
        var receiving = _receiving ?? ReceiveAsync(receive, stopping);
        LoadedSnapshot loaded;
        try
        {
            loaded = await receiving.WaitAsync(InstallWait, token);
        }
        catch (TimeoutException)
        {
            throw new SnapshotAwaitedException();
        }
        catch (Exception failed) when (receiving.IsCompleted)
        {
            _receiving = null;
            if (failed is IOException { HResult: Errno.NoSpace or Errno.QuotaExceeded })
                _lackedRoomAt = Stopwatch.GetTimestamp();
            throw;
        }
        _receiving = null;
        if (loaded.Entry != entry)
        {
            Discard(ReceivedPath);
            throw new SnapshotAwaitedException();
        }
        var installed = Keep(ReceivedPath, loaded.Entry, loaded.Term, new FileInfo(ReceivedPath).Length);
        lock (_showing)
            (_latest, _heldBack) = (installed, null);
        return loaded;
    }

    internal void DeleteOlderThan(long entry)
    {
        var oldest = PathOf(entry);
        foreach (var path in Files().Where(path => string.CompareOrdinal(path, oldest) < 0))
            File.Delete(path);
    }

    private async Task<LoadedSnapshot> FetchAsync(Func<Stream, CancellationToken, Task> receive, CancellationToken token)
    {
        try
        {
            await using var file = new FileStream(ReceivedPath, FileMode.Create, FileAccess.ReadWrite, FileShare.None, 256 * 1024);
            await receive(file, token);
            await Task.Yield(); // off the socket's thread, on which Raft may wait
            await file.FlushAsync(token);
            file.Position = 0;
            var loaded = SnapshotFormat.Read(file) ?? throw new InvalidDataException("The snapshot that the leader sent is damaged.");
            Medium.Sync(file.SafeFileHandle);
            return loaded;
        }
        catch
        {
            await Task.Yield(); // as above
            Discard(ReceivedPath);
            throw;
        }
    }

    private void Write(StateCopy state, long entry, long term)
    {
        var part = PathOf(entry) + PartSuffix;
        var began = LogMeter.Snapshots.Begin();
        var courtesy = new Courtesy();
        try
        {
            state.Complete(Gate.PassThrough, GiveWay);
            // The log may not have got round to it, and a volume is planned for two.
            DeleteOlderThan(_latest?.Index ?? 0);
            long length;
            using (var output = new FileStream(part, FileMode.Create, FileAccess.Write, FileShare.None, SmallBytes))
            {
                SnapshotFormat.WriteHeader(output, entry, term);
                while (state.TryReadNext(out var block))
                {
                    SnapshotFormat.WriteBlock(output, block);
                    GiveWay();
                }
                output.Flush();
                Medium.Sync(output.SafeFileHandle);
                length = output.Length;
            }
            var taken = Keep(part, entry, term, length);
            lock (_showing)
                _heldBack = taken;
            LogMeter.Snapshots.Took(began);
            _logger.SnapshotTaken(entry, length);
        }
        catch (Exception failed)
        {
            // The log stays as it is and the next attempt comes with the next threshold.
            Discard(part);
            _logger.SnapshotFailed(failed.Message);
        }
        finally
        {
            state.Dispose();
        }

        void GiveWay()
        {
            // From then on the log takes more room for as long as this lasts.
            if (Volatile.Read(ref _bytesSince) < _distance.LeastBytes / BehindPart)
                courtesy.GiveWay();
        }
    }

    /// <summary>Frees the room of a file that will be no snapshot.</summary>
    private static void Discard(string part)
    {
        try
        {
            File.Delete(part);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // It goes at the next start.
        }
    }

    /// <summary>Whether so much log is enough for another snapshot, and the last one has been shown.</summary>
    private bool IsDue(long bytes, long entries) => _distance.Of(bytes, entries, _latest?.FileBytes ?? 0) >= _nextAfter && _writing.IsCompleted && _heldBack is null;

    private bool IsLogNeededBefore(SnapshotFile heldBack)
        => (_entriesSince < MaxEntriesBehind && _bytesSince < _distance.LeastBytes / BehindPart)
            || Retention?.Keeps(heldBack.Index, _bytesSince, _distance.Of(_bytesSince, _entriesSince, heldBack.FileBytes)) is true;

    private SnapshotFile Keep(string part, long entry, long term, long length)
    {
        var path = PathOf(entry);
        File.Move(part, path, overwrite: true);
        Medium.SyncDirectory(_directory);
        return new(path, entry, term, length);
    }

    private string ReceivedPath => Path.Combine(_directory, "received" + PartSuffix);

    private IEnumerable<string> Files() => Directory.EnumerateFiles(_directory, "*" + Suffix);

    private string PathOf(long entry) => Path.Combine(_directory, entry.ToString("D20", CultureInfo.InvariantCulture) + Suffix);
}
