using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;

namespace AdvoCache.Host.Sockets;

/// <summary>
/// Bounds the connections of the client port. At the limit the oldest goes that is neither a client nor a node, be it the new one. With Kestrel's own limit, connections that say nothing
/// would keep node links and health checks out.
/// </summary>
internal sealed class ConnectionLimit(int most)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<ConnectionContext> _dispensable = [];
    private readonly LinkedList<ConnectionContext> _kept = [];

    /// <summary>The request's connection is a client's or a node's: its place is not given to another.</summary>
    internal static void Keep(HttpContext context)
    {
        var (limit, place) = context.Features.GetRequiredFeature<Place>();
        lock (limit._gate)
        {
            if (place.List is null)
                return;
            place.List.Remove(place);
            limit._kept.AddLast(place);
        }
    }

    /// <summary>Is to come before the next is accepted, or descriptors would pile up while threads are busy. False: it was cut.</summary>
    internal bool TryAdmit(ConnectionContext connection)
    {
        var place = new LinkedListNode<ConnectionContext>(connection);
        connection.Features.Set(new Place(this, place));
        connection.ConnectionClosed.Register(() =>
        {
            lock (_gate)
                place.List?.Remove(place);
        });
        var displaced = Add(place);
        displaced?.Abort();
        return displaced != connection;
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
