using AdvoCache.Core;
using AdvoCache.Host.Connections;
using AdvoCache.Wire;

namespace AdvoCache.Host.Actions;

/// <summary>
/// <c>touch</c>: a near cache tells which keys it served, so that those that only it reads do not go cold here. As with reads, the leader knows of the
/// touches before the answer, and they travel with its next entry.
/// </summary>
internal static class Touches
{
    internal static async ValueTask TouchAsync(ClientConnection connection, Request request)
    {
        await connection.SettleAsync();
        var known = connection.Node.Read((connection, request), static (store, asked) => Touch(store, asked.connection, asked.request));
        // Takes them along. Without a majority they are lost, and with them warmth.
        if (known > 0)
            await connection.Node.PassReadBarrierAsync();
        connection.Answer(new() { Success = true, Count = known, Id = request.Id.Span });
        connection.Flush();
    }

    /// <summary>Answers how many of the keys there are.</summary>
    private static int Touch(SheetStore store, ClientConnection connection, Request request)
    {
        var known = 0;
        if (connection.Opened is { } opened && store.TryFindSheet(opened.Number, out var sheet))
        {
            foreach (var key in request.TouchKeys)
            {
                if (!store.TryFindLive(sheet, key.Span, out var entry))
                    continue;
                connection.Node.Touch(sheet.Number, entry.Slot);
                known++;
            }
        }
        return known;
    }
}
