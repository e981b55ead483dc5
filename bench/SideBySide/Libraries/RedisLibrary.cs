using System.Net;
using StackExchange.Redis;

namespace AdvoCache.Bench.Libraries;

/// <summary>StackExchange.Redis with its defaults. It waits for no replica: WAIT would hold up all callers of its one connection.</summary>
internal sealed class RedisLibrary(IPEndPoint primary) : IClientLibrary
{
    private const string Owner = "bench";

    /// <summary>One round trip that holds up nobody else, unlike LockReleaseAsync with a Redis 7.</summary>
    private const string Unlock = "return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1]) or 0";

    private readonly IDatabase _redis = ConnectionMultiplexer.Connect(primary.ToString()).GetDatabase();

    public Task SetAsync(string key, string value) => _redis.StringSetAsync(key, value);

    public Task FetchAsync(string key) => _redis.StringGetAsync(key);

    public async Task LockAndUnlockAsync(string name)
    {
        var key = $"lock:{name}";
        if (!await _redis.LockTakeAsync(key, Owner, TimeSpan.FromSeconds(30)) || (int)await _redis.ScriptEvaluateAsync(Unlock, [key], [Owner]) != 1)
            throw new IOException($"The lock {name} was not had.");
    }

    public void Dispose() => _redis.Multiplexer.Dispose();
}
