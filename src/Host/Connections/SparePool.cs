namespace AdvoCache.Host.Connections;

/// <summary>
/// What a connection keeps of answered requests, so that its next ones make no garbage. Thread-safe.
/// Invariant: at most <see cref="MaxBytes"/>; there are thousands of connections, and their clients choose the sizes (docs/adr/0108).
/// </summary>
internal sealed class SparePool<T>
    where T : class
{
    /// <summary>Enough for the deepest pipeline of writes with short keys.</summary>
    internal const int MaxBytes = 256 * 1024;

    /// <summary>So much outlasts <see cref="Trim"/>.</summary>
    internal const int LittleBytes = 16 * 1024;

    /// <summary>What each counts for beside its buffers.</summary>
    internal const int OverheadBytes = 120;

    private readonly Stack<(T Item, int Bytes)> _spares = new();
    private int _bytes;

    /// <summary>Null: there is none.</summary>
    internal T? Take()
    {
        lock (_spares)
        {
            if (!_spares.TryPop(out var spare))
                return null;
            _bytes -= spare.Bytes;
            return spare.Item;
        }
    }

    /// <summary>Keeps it if there is room.</summary>
    internal void Return(T item, int bufferBytes)
    {
        var bytes = OverheadBytes + bufferBytes;
        lock (_spares)
        {
            if (_bytes + bytes > MaxBytes)
                return;
            _bytes += bytes;
            _spares.Push((item, bytes));
        }
    }

    /// <summary>Lets go of what a burst has left.</summary>
    internal void Trim()
    {
        lock (_spares)
        {
            if (_bytes <= LittleBytes)
                return;
            _bytes = 0;
            _spares.Clear();
            _spares.TrimExcess();
        }
    }
}
