namespace AdvoCache.Client.Creating;

/// <summary>One making of a key's value in this process, for which other callers wait. It begins when it is first asked for.</summary>
internal sealed class Creation
{
    private readonly Lazy<Task> _making;
    private readonly TaskCompletionSource _turn = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Task? _appears;

    internal Creation(Func<Creation, Task> make) => _making = new(() => make(this));

    internal Task Making => _making.Value;

    /// <summary>How long it waits for the cluster and for makers in other processes.</summary>
    internal TimeSpan Patience { get; init; }

    /// <summary>Completes when that wait is over.</summary>
    internal Task Turn => _turn.Task;

    /// <summary>Of the caller that makes it. Unless this is cancelled, a cancellation is a failure of the factory like any other.</summary>
    internal CancellationToken Token { get; init; }

    /// <summary>The key has had a value meanwhile. Who misses it after that comes behind its deletion, and must not take what was made.</summary>
    internal bool HasAppeared => _appears is { IsCompleted: true };

    internal void TakeTurn() => _turn.SetResult();

    internal void AppearsWith(Task appears) => _appears = appears;
}
