namespace AdvoCache.Client.NearCaching;

/// <summary>Lets callers wait until the local copy has a key.</summary>
internal sealed class KeyWatch
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Appearance> _awaited = new(StringComparer.Ordinal);

    /// <summary>Keys that somebody waits for.</summary>
    internal int Count
    {
        get
        {
            lock (_gate)
                return _awaited.Count;
        }
    }

    /// <summary>Waits for the key's next value, until it is disposed.</summary>
    internal Waiter WaitFor(string key)
    {
        lock (_gate)
        {
            if (!_awaited.TryGetValue(key, out var appearance))
                _awaited.Add(key, appearance = new());
            appearance.Waiters++;
            return new(this, key, appearance);
        }
    }

    internal void Appeared(string key)
    {
        lock (_gate)
        {
            if (_awaited.Remove(key, out var appearance))
                appearance.SetResult();
        }
    }

    private void Leave(string key, Appearance appearance)
    {
        lock (_gate)
        {
            if (--appearance.Waiters == 0 && _awaited.GetValueOrDefault(key) == appearance)
                _awaited.Remove(key);
        }
    }

    internal sealed class Waiter(KeyWatch watch, string key, Appearance appearance) : IDisposable
    {
        /// <summary>Completes when the key gets a value; ask again whether it still has it.</summary>
        internal Task Appears => appearance.Task;

        public void Dispose() => watch.Leave(key, appearance);
    }

    internal sealed class Appearance() : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        internal int Waiters { get; set; }
    }
}
