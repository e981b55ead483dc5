namespace AdvoCache.Log;

/// <summary>
/// Applies committed entries in their order: little at once on the thread that committed it, which saves waking another, and the rest on a
/// thread of its own. Invariant: one thread at a time is in the applier.
/// </summary>
internal sealed class ApplyLoop
{
    /// <summary>Applying so much of small commands takes less than waking another thread, or not much more.</summary>
    internal const int BudgetBytes = 16 * 1024;

    /// <summary>A longer entry is not even looked at: it might have to be read from its file.</summary>
    internal const int MaxBytesHere = 128 * 1024;

    private readonly Lock _gate = new();
    private readonly IEntryApplier _applier;
    private readonly Func<long, StoredEntry> _entryAt;
    private readonly WorkerThread _worker;
    private readonly IndexWaiters _waiters = new(TaskCreationOptions.None);
    private readonly List<TaskCompletionSource> _reached = [];
    private readonly Queue<TaskCompletionSource> _claims = [];
    private Exception? _failure;
    private bool _isTaken;
    private long _applied;
    private long _committed;

    internal ApplyLoop(IEntryApplier applier, Func<long, StoredEntry> entryAt, long applied)
    {
        _applier = applier;
        _entryAt = entryAt;
        _worker = new("applier", () => Run(here: false));
        _applied = _committed = applied;
    }

    /// <summary>Called behind each entry, on the thread that applied it.</summary>
    internal Action<long> EntryApplied { get; init; } = static _ => { };

    /// <summary>Called when an entry could not be read or applied. None is after that.</summary>
    internal Action<Exception> Failed { get; init; } = static _ => { };

    internal long Applied => Volatile.Read(ref _applied);

    internal long Committed => Volatile.Read(ref _committed);

    /// <summary>Notes that all is committed up to an entry. True: <see cref="Go"/> is to follow.</summary>
    internal bool TryCommit(long index)
    {
        lock (_gate)
        {
            if (index <= _committed)
                return false;
            Volatile.Write(ref _committed, index);
            return true;
        }
    }

    /// <summary>Applies what is committed, unless somebody does. Hold no lock.</summary>
    internal void Go()
    {
        lock (_gate)
        {
            if (_isTaken || _failure is not null)
                return;
            _isTaken = true;
        }
        Run(here: true);
    }

    /// <summary>Completes when an entry has been applied, on the thread that applied it: go on shortly.</summary>
    internal Task WaitAsync(long index, CancellationToken token)
    {
        Task waiting;
        lock (_gate)
        {
            if (_failure is { } failure)
                return Task.FromException(failure);
            if (_applied >= index)
                return Task.CompletedTask;
            waiting = _waiters.Add(index);
        }
        return token.CanBeCanceled ? waiting.WaitAsync(token) : waiting;
    }

    /// <summary>Waits until nothing is being applied, and keeps it so until <see cref="Release"/>.</summary>
    internal Task ClaimAsync()
    {
        lock (_gate)
        {
            if (!_isTaken)
            {
                _isTaken = true;
                return Task.CompletedTask;
            }
            var claim = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _claims.Enqueue(claim);
            return claim.Task;
        }
    }

    /// <summary>Ends a claim, with the entry that the state now reaches up to.</summary>
    internal void Release(long applied)
    {
        lock (_gate)
        {
            Volatile.Write(ref _applied, applied);
            Volatile.Write(ref _committed, Math.Max(_committed, applied));
        }
        Tell();
        _worker.Wake();
    }

    /// <summary>Does something in the applier's place. Throws instead what an entry failed with, which may be half applied.</summary>
    internal async Task<TResult> BetweenEntriesAsync<TResult>(Func<TResult> work)
    {
        await ClaimAsync();
        try
        {
            await WaitAsync(Applied, CancellationToken.None);
            return work();
        }
        finally
        {
            Release(Applied);
        }
    }

    /// <summary>Applies nothing any more and says why to all who wait.</summary>
    internal void Fail(Exception failure)
    {
        List<TaskCompletionSource> waiting;
        lock (_gate)
        {
            if (_failure is not null)
                return;
            _failure = failure;
            waiting = _waiters.TakeBehind(long.MinValue);
        }
        foreach (var waiter in waiting)
            waiter.TrySetException(failure);
    }

    /// <summary>Fails all who wait, waits for the entry under way, and ends the loop's thread.</summary>
    internal async Task StopAsync(Exception why)
    {
        Fail(why);
        await ClaimAsync();
        _worker.Stop();
    }

    private void Run(bool here)
    {
        var budget = BudgetBytes;
        while (true)
        {
            lock (_gate)
            {
                if (_claims.TryDequeue(out var claim))
                {
                    claim.SetResult();
                    return;
                }
                if (_applied == _committed || _failure is not null)
                {
                    _isTaken = false;
                    return;
                }
            }
            try
            {
                var index = _applied + 1;
                if (!TryApply(index, here, ref budget))
                {
                    _worker.Wake();
                    return;
                }
                Volatile.Write(ref _applied, index);
                EntryApplied(index);
            }
            catch (Exception failure)
            {
                Failed(failure);
                Fail(failure);
                continue;
            }
            Tell();
        }
    }

    /// <summary>False: it is for the loop's own thread.</summary>
    private bool TryApply(long index, bool here, ref int budget)
    {
        var entry = _entryAt(index);
        if (here && entry.Length > MaxBytesHere)
            return false;
        var payload = entry.Payload;
        return (!here || _applier.IsShort(payload, ref budget)) && _applier.TryApply(index, entry.Term, payload, here);
    }

    /// <summary>By whoever is in the applier.</summary>
    private void Tell()
    {
        lock (_gate)
        {
            while (_waiters.TryTakeReached(_applied, out var waiter))
                _reached.Add(waiter);
        }
        foreach (var waiter in _reached)
            waiter.TrySetResult();
        _reached.Clear();
    }
}
