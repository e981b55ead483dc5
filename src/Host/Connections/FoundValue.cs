using System.Runtime.CompilerServices;
using AdvoCache.Core;
using AdvoCache.Wire;

namespace AdvoCache.Host.Connections;

/// <summary>What a get has found, and its reply; the default is nothing. The content is the store's: good until that changes next, or while it is lent.</summary>
internal readonly record struct FoundValue(KeyAndValue Content, LogIndex Version, long TtlMs)
{
    /// <summary>About what a reply has beside key, value and id.</summary>
    internal const int ReplyBytes = 80;

    internal bool IsMiss => Version == LogIndex.None;

    /// <param name="entry">Was there when it was read.</param>
    /// <param name="livesFrom">The moment from which to tell how long it lives on; null: that is not asked for.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static FoundValue Of(in Entry entry, Moment? livesFrom)
        => new(entry.Content, entry.Version, livesFrom is { } now ? Math.Max(1, entry.ExpiresAt.Milliseconds - now.Milliseconds) : 0);

    /// <param name="id">Of the request.</param>
    /// <param name="index">The store's when it was read.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal ReplyFields ToReply(ReadOnlySpan<byte> id, LogIndex index) => IsMiss
        ? new() { Id = id, Error = "key not found"u8, Code = ErrorCode.NotFound, Index = index.Value }
        : new() { Success = true, Key = Content.Key, Value = Content.Value, Id = id, Index = index.Value, Version = Version.Value, HasVersion = true, TtlMs = TtlMs };
}
