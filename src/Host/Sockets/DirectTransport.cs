using System.Net;
using System.Net.Sockets;
using AdvoCache.Log;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace AdvoCache.Host.Sockets;

/// <summary>
/// Kestrel's way to the network, without its buffers between: what is written goes to the socket at once and on the same thread. Kestrel's
/// own transport hands every read and write from thread to thread, which costs more than the read or write.
/// </summary>
internal sealed class DirectTransport(EventLoops loops, ConnectionLimit limit) : IConnectionListenerFactory, IConnectionListenerFactorySelector
{
    private const int Backlog = 512;

    public bool CanBind(EndPoint endpoint) => endpoint is IPEndPoint;

    /// <exception cref="AddressInUseException">Another process listens there.</exception>
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        try
        {
            var socket = SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint);
            socket.Listen(Backlog);
            return ValueTask.FromResult<IConnectionListener>(new DirectListener(socket, loops, limit));
        }
        catch (SocketException inUse) when (inUse.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            throw new AddressInUseException(inUse.Message, inUse);
        }
    }
}
