namespace AdvoCache.Bench.Libraries;

/// <summary>The .NET client of a system, as an application has it: one for all its callers. What is refused throws.</summary>
internal interface IClientLibrary : IDisposable
{
    Task SetAsync(string key, string value);

    /// <summary>From the server, not from a local copy.</summary>
    Task FetchAsync(string key);

    /// <summary>Takes a lock that is free, and frees it.</summary>
    Task LockAndUnlockAsync(string name);
}
