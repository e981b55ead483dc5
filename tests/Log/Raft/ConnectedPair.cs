using System.Net;
using System.Net.Sockets;
using AdvoCache.Log;

namespace AdvoCache.Tests.Log.Raft;

/// <summary>The two ends of a connection between nodes, over a real socket.</summary>
internal static class ConnectedPair
{
    internal static (RaftConnection Near, RaftConnection Far) Open()
    {
        var (near, far) = Sockets();
        return (new(new(near)), new(new(far)));
    }

    internal static (Socket Near, Socket Far) Sockets()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Connect(listener.LocalEndpoint);
        return (socket, listener.AcceptSocket());
    }
}
