using AdvoCache.Client;

namespace AdvoCache.Bench.Libraries;

/// <summary>AdvoCache.Client with its defaults, so with a local copy.</summary>
internal sealed class AdvoCacheLibrary(Uri node, string sheet) : IClientLibrary
{
    private readonly AdvoCacheClient _client = AdvoCacheClient.Start(new() { Nodes = [node], Sheet = sheet, Password = "bench" });

    public Task SetAsync(string key, string value) => _client.SetAsync(key, value);

    public Task FetchAsync(string key) => _client.FetchAsync(key);

    public async Task LockAndUnlockAsync(string name)
    {
        if (await _client.LockAsync(name) is not { } held || !await held.ReleaseAsync())
            throw new IOException($"The lock {name} was not had.");
    }

    public void Dispose() => _client.Dispose();
}
