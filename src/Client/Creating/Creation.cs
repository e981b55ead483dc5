namespace AdvoCache.Client.Creating;

/// <summary>One making of a key's value in this process, for which other callers wait. It begins when it is first asked for.</summary>
internal sealed class Creation
{
    private readonly Lazy<Task> _making;
    private volatile Task? _appears;

    internal Creation(Func<Creation, Task> make) => _making = new(() => make(this));

    internal Task Making => _making.Value;

    /// <summary>The local copy has had the key meanwhile. Who misses it after that comes behind its deletion, and must not take what was made.</summary>
    internal bool HasAppeared => _appears is { IsCompleted: true };

    internal void AppearsWith(Task appears) => _appears = appears;
}
