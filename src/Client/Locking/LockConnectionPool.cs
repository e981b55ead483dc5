namespace AdvoCache.Client.Locking;

/// <summary>
/// Connections that wait a moment for the next lock, since opening one costs more than the lock (docs/adr/0113).
/// Invariant: none of them holds a lock, stands in the queue for one, or is owed an answer.
/// </summary>
internal sealed class LockConnectionPool(TimeProvider time) : IAsyncDisposable
{
    internal const int MaxIdle = 32;

    /// <summary>Short: they count among their node's connections, and it may have gone silent meanwhile.</summary>
    internal static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();

    /// <summary>The oldest first.</summary>
    private readonly List<(LockConnection Connection, long Since)> _idle = [];
    private Task _leaving = Task.CompletedTask;
    private bool _isDisposed;

    /// <summary>The one that was used last, so that a surplus runs out; null: there is none to be trusted.</summary>
    internal LockConnection? Take()
    {
        lock (_gate)
        {
            if (_idle is not [.., ({ IsSettled: true } connection, var since)] || IsOver(since))
                return null;
            _idle.RemoveAt(_idle.Count - 1);
            return connection;
        }
    }

    /// <summary>Keeps or closes a connection of which the cluster has said that it has no lock.</summary>
    internal ValueTask ReturnAsync(LockConnection connection)
    {
        lock (_gate)
        {
            if (connection.IsSettled && !_isDisposed && _idle.Count < MaxIdle)
            {
                _idle.Add((connection, time.GetTimestamp()));
                return ValueTask.CompletedTask;
            }
        }
        return connection.DisposeAsync();
    }

    /// <summary>Closes those whose time is over. The task never fails, and ends when all have left that were closed so far.</summary>
    internal Task TrimAsync()
    {
        lock (_gate)
        {
            while (_idle is [var (connection, since), ..] && IsOver(since))
            {
                _idle.RemoveAt(0);
                _leaving = Task.WhenAll(_leaving, Task.Run(() => connection.DisposeAsync().AsTask()));
            }
            return _leaving;
        }
    }

    public ValueTask DisposeAsync()
    {
        lock (_gate)
            _isDisposed = true;
        return new(TrimAsync());
    }

    private bool IsOver(long since) => _isDisposed || time.GetElapsedTime(since) >= IdleTimeout;
}
