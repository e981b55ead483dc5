using System.Diagnostics;
using Microsoft.Win32.SafeHandles;

namespace AdvoCache.Log;

/// <summary>
/// Puts entries on the medium. In memory (tmpfs) a written file is there at once. On a disk a thread of its own syncs what has come
/// together, and what comes meanwhile goes with the next time.
/// </summary>
internal sealed class MediumSync
{
    private readonly Lock _gate;
    private readonly SegmentedLog _entries;
    private readonly Action<SafeFileHandle> _sync;
    private readonly Action<Exception> _failed;

    /// <summary>None in memory.</summary>
    private readonly WorkerThread? _worker;
    private readonly IndexWaiters _waiters = new();
    private Exception? _failure;
    private volatile bool _isRunning;
    private bool _isClosed;
    private int _cuts;
    private long _synced;

    /// <summary>When the sync under way began, or 0.</summary>
    private long _beganAt;

    /// <summary>For a log that was just opened: what it has is on the medium after this.</summary>
    /// <param name="gate">Guards the entries.</param>
    /// <param name="entries">The log.</param>
    /// <param name="directory">Of its files.</param>
    /// <param name="failed">Called when the medium refuses: what was written before may be lost then too, so nothing may be acknowledged any more.</param>
    /// <param name="sync">Stands in for a disk: it is called for each file with new entries, wherever that lies.</param>
    internal MediumSync(Lock gate, SegmentedLog entries, string directory, Action<Exception> failed, Action<SafeFileHandle>? sync = null)
    {
        _gate = gate;
        _entries = entries;
        _sync = sync ?? Medium.Sync;
        _failed = failed;
        if (sync is not null || new DriveInfo(directory).DriveFormat is not ("tmpfs" or "ramfs"))
        {
            // What a sync failed for the system still shows, and counts as clean: only written once more does it get to the medium. That can only be in the last file.
            if (entries.Segments is [.., var last])
                last.WriteAgain();
            // A process that was killed may have written what its system has not put on the medium yet.
            foreach (var segment in entries.Segments)
                Medium.Sync(segment.Handle);
            _worker = new("log sync", Run);
        }
        _synced = entries.Last;
    }

    internal bool IsInMemory => _worker is null;

    /// <summary>Whether a sync is under way, or about to begin.</summary>
    internal bool IsRunning => _isRunning;

    /// <summary>How long the medium has not answered.</summary>
    internal TimeSpan Waits => Volatile.Read(ref _beganAt) is not 0 and var began ? Stopwatch.GetElapsedTime(began) : TimeSpan.Zero;

    /// <summary>The last entry on the medium. Under the gate.</summary>
    internal long Synced => _synced;

    /// <summary>Under the gate.</summary>
    private bool IsAllSynced => _synced == _entries.Written && _entries.Segments is not [.., { IsDirty: true }];

    /// <summary>Begins to sync what was written. Under the gate.</summary>
    internal void Begin()
    {
        if (_worker is null)
        {
            SyncedTo(_entries.Written);
            return;
        }
        if (_isRunning || _failure is not null || IsAllSynced)
            return;
        _isRunning = true;
        _worker.Wake();
    }

    /// <summary>The entries behind an index were forgotten, whatever of them is being synced. Under the gate.</summary>
    internal void Cut(long index)
    {
        _cuts++;
        _synced = Math.Min(_synced, index);
        foreach (var waiter in _waiters.TakeBehind(index))
            waiter.SetCanceled();
    }

    /// <summary>Completes when the entry is on the medium. Under the gate.</summary>
    internal Task WaitAsync(long index)
    {
        if (_failure is { } failure)
            return Task.FromException(failure);
        if (_synced >= index)
            return Task.CompletedTask;
        return _waiters.Add(index);
    }

    /// <summary>Nothing more counts as synced, not even by a sync under way: the system tells only one caller of a lost write. False: it is closed. May be called under the gate.</summary>
    internal bool TryFail(Exception failure)
    {
        lock (_gate)
        {
            if (_isClosed)
                return false;
            _failure = failure;
            foreach (var waiter in _waiters.TakeBehind(long.MinValue))
                waiter.SetException(failure);
            return true;
        }
    }

    /// <summary>Lets the files be closed: what is not on the medium by now was not acknowledged either. Under the gate.</summary>
    internal void Close()
    {
        _isClosed = true;
        _worker?.Stop();
        foreach (var waiter in _waiters.TakeBehind(long.MinValue))
            waiter.SetCanceled();
    }

    private void Run()
    {
        var dirty = new List<Segment>();
        while (true)
        {
            long written;
            int cuts;
            lock (_gate)
            {
                if (_isClosed || _failure is not null || IsAllSynced)
                {
                    _isRunning = false;
                    return;
                }
                (written, cuts) = (_entries.Written, _cuts);
                dirty.Clear();
                foreach (var segment in _entries.Segments)
                {
                    if (segment.IsDirty)
                        dirty.Add(segment);
                    segment.IsDirty = false;
                }
            }
            try
            {
                var began = LogMeter.Syncs.Begin();
                Volatile.Write(ref _beganAt, Stopwatch.GetTimestamp());
                foreach (var segment in dirty)
                    Sync(segment);
                Volatile.Write(ref _beganAt, 0);
                LogMeter.Syncs.Took(began);
            }
            catch (Exception failure)
            {
                if (TryFail(failure))
                    _failed(failure);
                return;
            }
            lock (_gate)
            {
                if (cuts == _cuts && !_isClosed && _failure is null)
                    SyncedTo(written);
            }
        }
    }

    private void Sync(Segment segment)
    {
        try
        {
            _sync(segment.Handle);
        }
        catch (ObjectDisposedException)
        {
            // What the file held was cut off, or a snapshot took its place.
        }
    }

    private void SyncedTo(long index)
    {
        _synced = index;
        _waiters.Release(index);
    }
}
