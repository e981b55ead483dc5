namespace AdvoCache.Client.NearCaching;

/// <summary>Keys that were read locally since the server was last told, a bounded sample when there are many.</summary>
internal sealed class TouchedKeys
{
    /// <summary>Together they can name all keys of a sheet of the default capacity.</summary>
    internal const int MaxMessages = 10;

    /// <summary>Of one message.</summary>
    internal const int MaxKeys = 1_000;

    /// <summary>Of all keys of one message, in UTF-16 units; it may have six bytes for each.</summary>
    internal const int MaxLength = 64 * 1024;

    private readonly Lock _gate = new();
    private readonly HashSet<string> _keys = [];
    private List<List<string>> _messages = [];
    private int _lastLength;
    private int _period = 1;

    /// <summary>To be called for each local read.</summary>
    internal void Note(string key, CachedEntry entry)
    {
        if (entry.TryTouch(Volatile.Read(ref _period)))
            Add(key);
    }

    /// <summary>What was read, a list for each message; from now on it counts anew.</summary>
    internal List<List<string>> Take()
    {
        lock (_gate)
        {
            var taken = _messages;
            _messages = [];
            _keys.Clear();
            Volatile.Write(ref _period, _period + 1);
            return taken;
        }
    }

    private void Add(string key)
    {
        lock (_gate)
        {
            var fits = _messages is [.., { Count: < MaxKeys }] && _lastLength + key.Length <= MaxLength;
            if ((!fits && (_messages.Count == MaxMessages || key.Length > MaxLength)) || !_keys.Add(key))
                return;
            if (!fits)
            {
                _messages.Add([]);
                _lastLength = 0;
            }
            _messages[^1].Add(key);
            _lastLength += key.Length;
        }
    }
}
