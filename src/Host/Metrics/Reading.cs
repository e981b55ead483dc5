using AdvoCache.Host.Connections;
using AdvoCache.Host.Fanout;
using AdvoCache.Log;

namespace AdvoCache.Host.Metrics;

/// <summary>What a node's instruments show, all of one moment.</summary>
internal sealed record Reading(NodeStatus Status, long Keys, long Bytes, long FreeSlots, SheetUse Uses)
{
    /// <summary>On <see cref="Environment.TickCount64"/>.</summary>
    internal long At { get; } = Environment.TickCount64;

    /// <summary>Nothing is applied while the sheets are counted: some 50 ns for each.</summary>
    internal static Reading Of(ConnectionServices services)
    {
        var (keys, bytes, freeSlots, uses) = services.Node.Read(services.Broadcaster.Uses, static (store, uses) =>
        {
            var (keys, bytes, freeSlots) = store.CountEntries();
            return (keys, bytes, freeSlots, uses.Total());
        });
        return new(services.Node.Status(), keys, bytes, freeSlots, uses);
    }
}
