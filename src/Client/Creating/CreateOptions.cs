namespace AdvoCache.Client;

/// <summary>How <see cref="AdvoCacheClient.GetOrCreateAsync{T}(string, Func{CancellationToken, Task{T}}, CreateOptions?, CancellationToken)"/> keeps and renews a value.</summary>
public sealed record CreateOptions
{
    private const double MaxJitter = 0.2;

    internal static readonly CreateOptions Default = new();

    /// <summary>How long a value counts as fresh, rounded up to whole seconds. Default: what the server is set to (15 minutes).</summary>
    public TimeSpan? TimeToLive { get; init; }

    /// <summary>
    /// How long after <see cref="TimeToLive"/> the old value is still given out while one caller in the cluster makes a new one in the background. After a failure a process does not try again for a second.
    /// Needs <see cref="TimeToLive"/>. Default: zero, callers wait for the new one. While the value is fresh a second key lies beside it, its own with "\0fresh" at the end.
    /// </summary>
    public TimeSpan StaleFor { get; init; }

    /// <summary>Adds a random part to the time to live, so that values made together do not end together; with <see cref="StaleFor"/> up to a fifth, in whole seconds. Default: yes.</summary>
    public bool Jitter { get; init; } = true;

    /// <summary>How long a caller waits for the cluster or a maker in another process, and then for a factory of this one; after that it makes its own. Default: 30 s.</summary>
    public TimeSpan WaitForOthers { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long the others wait at most for a maker whose process is frozen or has died unnoticed. A factory that hangs keeps the lock until another has made the value. Default: 30 s.</summary>
    public TimeSpan LockTimeToLive { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The server would draw one for a value and another for its mark, which might then outlive it.</summary>
    internal CreateOptions WithOneJitter() => Jitter && StaleFor > TimeSpan.Zero && TimeToLive is { } fresh
        ? this with { Jitter = false, TimeToLive = fresh + TimeSpan.FromSeconds((long)(fresh.TotalSeconds * MaxJitter * Random.Shared.NextDouble())) }
        : this;
}
