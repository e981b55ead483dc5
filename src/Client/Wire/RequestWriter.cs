using System.Text.Json;
using AdvoCache.Client.Sessions;

namespace AdvoCache.Client.Wire;

/// <summary>Writes requests as the protocol has them.</summary>
internal static class RequestWriter
{
    /// <param name="options">Name the sheet.</param>
    /// <param name="from">Where to begin to hear of it; null: nothing is heard but answers.</param>
    /// <param name="replaces">The session that is to end with that; null: none.</param>
    internal static byte[] Open(AdvoCacheClientOptions options, ResumePoint? from, string? replaces) => Write("open", json =>
    {
        json.WriteString("sheet", options.Sheet);
        json.WriteString("password", options.Password);
        json.WriteBoolean("linger", true); // or a proxy that goes away would say goodbye for this client
        if (!options.CreateSheet)
            json.WriteBoolean("create", false);
        if (replaces is not null)
            json.WriteString("replaces", replaces);
        if (from is not { } point)
        {
            json.WriteBoolean("subscribe", false);
            return;
        }
        json.WriteNumber("since", point.Index);
        if (point.Epoch is not null)
            json.WriteString("epoch", point.Epoch);
    });

    internal static byte[] Get(string key) => Write("get", json =>
    {
        json.WriteString("key", key);
        json.WriteBoolean("with_ttl", true);
    });

    internal static byte[] Dump() => Write("dump", static json => json.WriteBoolean("with_ttl", true));

    internal static byte[] Stats() => Write("stats", static _ => { });

    /// <summary>The value is copied once, into the place of a digit.</summary>
    internal static byte[] Set(string key, ReadOnlySpan<byte> value, SetOptions options)
    {
        var draft = RequestDraft.Begin("set");
        draft.Json.WriteString("key"u8, key);
        draft.Json.WriteNumber("value"u8, 0);
        var behindDigit = draft.Length;
        WriteLifetime(draft.Json, options);
        WriteCondition(draft.Json, options.IfVersion, options.Fence);
        var around = draft.End();
        return [.. around[..(behindDigit - 1)], .. value, .. around[behindDigit..]];
    }

    internal static byte[] SetNull(string key, SetOptions options) => Write("set_null", json =>
    {
        json.WriteString("key", key);
        WriteLifetime(json, options);
        WriteCondition(json, options.IfVersion, options.Fence);
    });

    internal static byte[] Increment(string key, long by, SetOptions options) => Write("increment", json =>
    {
        json.WriteString("key", key);
        json.WriteNumber("by", by);
        WriteLifetime(json, options);
        WriteCondition(json, options.IfVersion, options.Fence);
    });

    internal static byte[] Delete(string key, long? ifVersion, Fence? fence) => Write("delete", json =>
    {
        json.WriteString("key", key);
        WriteCondition(json, ifVersion, fence);
    });

    internal static byte[] DeletePrefix(string prefix) => Write("delete_prefix", json => json.WriteString("prefix", prefix));

    internal static byte[] DeleteSuffix(string suffix) => Write("delete_suffix", json => json.WriteString("suffix", suffix));

    internal static byte[] Lock(string name, TimeSpan timeToLive, TimeSpan wait) => Write("lock", json =>
    {
        json.WriteString("key", name);
        json.WriteNumber("lock_ttl", Seconds(timeToLive));
        if (wait > TimeSpan.Zero)
            json.WriteNumber("wait_ms", (long)Math.Ceiling(wait.TotalMilliseconds));
    });

    internal static byte[] RefreshLock(string name, TimeSpan timeToLive, long token) => Write("lock", json =>
    {
        json.WriteString("key", name);
        json.WriteNumber("lock_ttl", Seconds(timeToLive));
        json.WriteNumber("if_token", token);
    });

    internal static byte[] Unlock(string name) => Write("unlock", json => json.WriteString("key", name));

    internal static byte[] Locks() => Write("locks", static _ => { });

    internal static byte[] BreakLock(string name, long token) => Write("unlock", json =>
    {
        json.WriteString("key", name);
        json.WriteNumber("if_token", token);
    });

    internal static byte[] Touch(IEnumerable<string> keys) => Write("touch", json =>
    {
        json.WriteStartArray("keys");
        foreach (var key in keys)
            json.WriteStringValue(key);
        json.WriteEndArray();
    });

    /// <summary>Whole seconds, rounded up: nothing ends sooner than it was asked to.</summary>
    private static long Seconds(TimeSpan time) => time == Timeout.InfiniteTimeSpan
        ? throw new ArgumentOutOfRangeException(nameof(time), "Everything ends some time; give the longest that you need.")
        : Math.Max(1, (long)Math.Ceiling(time.TotalSeconds));

    private static void WriteLifetime(Utf8JsonWriter json, SetOptions options)
    {
        if (options.TimeToLive is { } timeToLive)
            json.WriteNumber("ttl", Seconds(timeToLive));
        if (options.Jitter)
            json.WriteBoolean("jitter", true);
    }

    private static void WriteCondition(Utf8JsonWriter json, long? ifVersion, Fence? fence)
    {
        if (ifVersion is { } version)
            json.WriteNumber("if_version", version);
        if (fence is not { } held)
            return;
        json.WriteStartObject("fence");
        json.WriteString("key", held.Lock);
        json.WriteNumber("token", held.Token);
        json.WriteEndObject();
    }

    private static byte[] Write(string action, Action<Utf8JsonWriter> fields)
    {
        var draft = RequestDraft.Begin(action);
        fields(draft.Json);
        return draft.End().ToArray();
    }
}
