using AdvoCache.Core;
using AdvoCache.Host.Connections;
using AdvoCache.Wire;

namespace AdvoCache.Host.Actions;

/// <summary>Requests that change the sheet, turned into commands: defaults are filled in and chance is drawn here, before the log.</summary>
internal static class Writes
{
    private static readonly ReadOnlyMemory<byte> NullPlaceholder = "\"__NULL__\""u8.ToArray();

    internal static ValueTask SetAsync(ClientConnection connection, Request request)
        => PutAsync(connection, request, RequestAction.Set, request.Value);

    internal static ValueTask SetNullAsync(ClientConnection connection, Request request)
        => PutAsync(connection, request, RequestAction.SetNull, NullPlaceholder);

    internal static ValueTask IncrementAsync(ClientConnection connection, Request request)
        => connection.WriteAsync(new Increment(request.Key, request.By, TtlOf(connection, request), ConditionOf(request)), RequestAction.Increment, request.Key);

    internal static ValueTask DeleteAsync(ClientConnection connection, Request request)
        => connection.WriteAsync(new Delete(request.Key, ConditionOf(request)), RequestAction.Delete, request.Key);

    internal static ValueTask DeletePrefixAsync(ClientConnection connection, Request request)
        => connection.WriteAsync(new DeleteByPrefix(request.Prefix), RequestAction.DeletePrefix, default);

    internal static ValueTask DeleteSuffixAsync(ClientConnection connection, Request request)
        => connection.WriteAsync(new DeleteBySuffix(request.Suffix), RequestAction.DeleteSuffix, default);

    internal static ValueTask LockAsync(ClientConnection connection, Request request)
    {
        if (request.Key.Length > Opening.MaxNameBytes)
            return connection.SettleAndRefuseAsync(ErrorCode.BadRequest, "lock name longer than 2048 bytes");
        var ttl = Durations.LeapMs
            + (request.LockTtlSeconds > 0 ? Durations.FromSeconds(request.LockTtlSeconds) : Durations.From(connection.Services.Settings.LockTtl));
        if (request.IfToken is { } token)
            return connection.WriteAsync(new RefreshLock(request.Key, ttl, token), RequestAction.Lock, request.Key);
        return HasRoomForLock(connection, request) ? TakeLockAsync(connection, request, ttl) : TakeLockIfRoomComesAsync(connection, request, ttl);
    }

    internal static ValueTask UnlockAsync(ClientConnection connection, Request request)
        => request.IfToken is { } token
            ? connection.WriteAsync(new BreakLock(request.Key, token), RequestAction.Unlock, request.Key)
            : connection.WriteAsync(new UnlockKey(request.Key), RequestAction.Unlock, request.Key);

    private static bool HasRoomForLock(ClientConnection connection, Request request)
        => connection.Opened is not { } sheet || connection.Node.HasRoomForLock(sheet.Number, request.Key);

    private static ValueTask TakeLockAsync(ClientConnection connection, Request request, long ttl)
        => request.WaitMs > 0
            ? connection.AwaitLockAsync(new(request.Key, ttl, Durations.FromMilliseconds(request.WaitMs)), request.Key)
            : connection.WriteAsync(new LockKey(request.Key, ttl), RequestAction.Lock, request.Key);

    /// <summary>What the connection has asked before may free a lock, or take this one.</summary>
    private static async ValueTask TakeLockIfRoomComesAsync(ClientConnection connection, Request request, long ttl)
    {
        await connection.SettleAsync();
        if (HasRoomForLock(connection, request))
            await TakeLockAsync(connection, request, ttl);
        else
            connection.Refuse(ErrorCode.QuotaExceeded, "the sheet's locks take too much memory"u8);
    }

    private static ValueTask PutAsync(ClientConnection connection, Request request, RequestAction action, ReadOnlyMemory<byte> value)
        => connection.WriteAsync(new Set(request.Key, value, TtlOf(connection, request), request.Jitter, ConditionOf(request)), action, request.Key);

    private static long TtlOf(ClientConnection connection, Request request)
    {
        var settings = connection.Services.Settings;
        var ttl = request.TtlSeconds > 0 ? Durations.FromSeconds(request.TtlSeconds) : Durations.From(settings.CacheTtl);
        return Durations.LeapMs + (request.Jitter ? Durations.WithJitter(ttl, settings.JitterPercent, Random.Shared) : ttl);
    }

    private static Condition ConditionOf(Request request)
        => new(request.IfVersion, request.FenceKey, request.HasFence ? request.FenceToken : null);
}
