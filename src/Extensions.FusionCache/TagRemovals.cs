using Microsoft.Extensions.Caching.Memory;
using ZiggyCreatures.Caching.Fusion.Backplane;

namespace AdvoCache.Extensions.FusionCache;

/// <summary>
/// FusionCache takes the time of a tag's removal, or of a Clear, from whichever message it hears last. Messages that have lain in the sheet come in any order, and an older one
/// would bring values back. Invariant: the last that it is told of a tag is the latest.
/// </summary>
internal sealed class TagRemovals(AdvoCacheFusionOptions options, Action<BackplaneMessage> tell)
{
    /// <summary>FusionCache passes over messages under its own name.</summary>
    private const string Reminder = "advocache";

    private readonly Lock _gate = new();
    private readonly MemoryCache _latest = new(new MemoryCacheOptions());

    internal bool IsOne(BackplaneMessage message)
        => message is { Action: BackplaneMessageAction.EntrySet, CacheKey: { } key } && key.Contains(options.TagKeyPrefix, StringComparison.Ordinal);

    /// <summary>Of another process.</summary>
    internal void Heard(BackplaneMessage removal) => Note(removal, isOwn: false);

    /// <summary>Of this process, which may have been told of an older one while it waited for the second level.</summary>
    internal void Sent(BackplaneMessage removal) => Note(BackplaneMessage.CreateForEntrySet(Reminder, removal.CacheKey!, removal.Timestamp), isOwn: true); // It has a key.

    private void Note(BackplaneMessage removal, bool isOwn)
    {
        var tag = removal.CacheKey!; // It has a key.
        lock (_gate)
        {
            var (latest, toldAt) = _latest.Get<(long, long)>(tag);
            if (removal.Timestamp < latest)
                return;
            if (!isOwn || toldAt >= removal.Timestamp)
            {
                tell(removal);
                toldAt = DateTimeOffset.UtcNow.UtcTicks;
            }
            _latest.Set(tag, (removal.Timestamp, toldAt), options.MessageLifetime);
        }
    }
}
