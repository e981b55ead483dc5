using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;

namespace AdvoCache.Host.Sockets;

/// <summary>
/// Bounds the connections of the client port. At the limit the oldest goes that is no WebSocket, be it the new one. With Kestrel's own limit, connections that say nothing
/// would keep node links and health checks out.
/// </summary>
internal sealed class ConnectionLimit(int most)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<ConnectionContext> _dispensable = [];
    private readonly LinkedList<ConnectionContext> _kept = [];

    /// <summary>The request's connection becomes a WebSocket: its place is not given to another.</summary>
    internal static void Keep(HttpContext context)
    {
        var (limit, place) = context.Features.GetRequiredFeature<Place>();
        lock (limit._gate)
        {
            place.List?.Remove(place);
            limit._kept.AddLast(place);
        }
    }

    /// <summary>For Kestrel's chain of each connection.</summary>
    internal async Task ServeAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var place = new LinkedListNode<ConnectionContext>(connection);
        connection.Features.Set(new Place(this, place));
        try
        {
            var displaced = Add(place);
            displaced?.Abort();
            if (displaced != connection)
                await next(connection);
        }
        finally
        {
            lock (_gate)
                place.List?.Remove(place);
        }
    }

    /// <returns>Who has to go for it.</returns>
    private ConnectionContext? Add(LinkedListNode<ConnectionContext> place)
    {
        lock (_gate)
        {
            _dispensable.AddLast(place);
            if (_dispensable.Count + _kept.Count <= most)
                return null;
            var oldest = _dispensable.First();
            _dispensable.RemoveFirst();
            return oldest;
        }
    }

    private sealed record Place(ConnectionLimit Limit, LinkedListNode<ConnectionContext> Node);
}
