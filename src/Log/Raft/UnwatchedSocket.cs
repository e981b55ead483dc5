using System.Net;
using System.Net.Sockets;

namespace AdvoCache.Log;

/// <summary>
/// The first messages on a socket that <see cref="RaftConnection"/> reads on a thread of its own later, or an event loop does. What the runtime has awaited on a socket once, it watches as
/// long as that is open, and wakes a thread of its own for all that arrives, in vain. So this looks again and again instead, for as long as a handshake takes.
/// </summary>
internal sealed class UnwatchedSocket : IDisposable
{
    /// <summary>So often in a row it looks before it takes a millisecond longer: who keeps silent costs next to nothing.</summary>
    private const int LooksAtOnePace = 4;
    private const int LongestPauseMs = 50;

    private int _looks;

    internal UnwatchedSocket(Socket socket)
    {
        Socket = socket;
        Socket.Blocking = false;
    }

    internal Socket Socket { get; }

    public void Dispose() => Socket.Dispose();

    /// <summary>Connects to the first of a host's addresses that answers.</summary>
    /// <param name="endPoint">An address, or a name with its port.</param>
    /// <param name="token">Ends the attempt.</param>
    /// <param name="prepare">Sets the options of each socket before it connects.</param>
    /// <exception cref="SocketException">None does, or there is none.</exception>
    internal static async Task<UnwatchedSocket> ConnectAsync(EndPoint endPoint, CancellationToken token, Action<Socket>? prepare = null)
    {
        IPEndPoint[] candidates = endPoint is DnsEndPoint named
            ? [.. (await HostAddresses.OfSystem.FindAsync(named.Host, token)).Select(address => new IPEndPoint(address, named.Port))]
            : [(IPEndPoint)endPoint];
        var failure = new SocketException((int)SocketError.HostNotFound);
        foreach (var candidate in candidates)
        {
            var socket = new UnwatchedSocket(new(candidate.AddressFamily, SocketType.Stream, ProtocolType.Tcp));
            try
            {
                prepare?.Invoke(socket.Socket);
                await socket.ConnectToAsync(candidate, token);
                return socket;
            }
            catch (Exception failed)
            {
                socket.Dispose();
                if (failed is not SocketException unreachable)
                    throw;
                failure = unreachable;
            }
        }
        throw failure;
    }

    /// <exception cref="IOException">The connection broke.</exception>
    internal async Task SendAsync(ReadOnlyMemory<byte> bytes, CancellationToken token)
    {
        while (!bytes.IsEmpty)
        {
            var sent = Socket.Send(bytes.Span, SocketFlags.None, out var error);
            bytes = bytes[sent..];
            if (error != SocketError.Success)
                await WaitOrThrowAsync(error, token);
        }
    }

    /// <summary>Receives as many bytes as there is room for.</summary>
    /// <exception cref="IOException">The connection broke or ended.</exception>
    internal async Task ReceiveAsync(Memory<byte> room, CancellationToken token)
    {
        while (!room.IsEmpty)
        {
            var received = Socket.Receive(room.Span, SocketFlags.None, out var error);
            room = room[received..];
            if (error != SocketError.Success)
                await WaitOrThrowAsync(error, token);
            else if (received == 0)
                throw new EndOfStreamException("The connection ended.");
        }
    }

    private Task PauseAsync(CancellationToken token) => Task.Delay(Math.Clamp(_looks++ / LooksAtOnePace, 1, LongestPauseMs), token);

    private Task WaitOrThrowAsync(SocketError error, CancellationToken token)
        => error is SocketError.WouldBlock ? PauseAsync(token) : throw new IOException("The connection broke.", new SocketException((int)error));

    private async Task ConnectToAsync(IPEndPoint endPoint, CancellationToken token)
    {
        if (IsConnectedAtOnce(endPoint))
            return;
        while (!Socket.Poll(TimeSpan.Zero, SelectMode.SelectWrite) && !Socket.Poll(TimeSpan.Zero, SelectMode.SelectError))
            await PauseAsync(token);
        if ((int)Socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)! is not 0 and var error)
            throw new SocketException(error);
    }

    private bool IsConnectedAtOnce(IPEndPoint endPoint)
    {
        try
        {
            Socket.Connect(endPoint);
            return true;
        }
        catch (SocketException begun) when (begun.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            return false;
        }
    }
}
