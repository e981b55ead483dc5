using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace AdvoCache.Tests.Support;

/// <summary>
/// Finds loopback ports that stay free while a node is down.
/// They lie below the range from which the kernel takes the local ports of outgoing connections: a killed node's port
/// must not be taken by a client, nor by a peer that retries so often that it finally connects to itself.
/// A process reserves a port until it ends by binding the UDP port of that number, as the JavaScript tests do too:
/// to the tests that run beside it, the port of a node that is down looks free.
/// </summary>
public static class FreePorts
{
    private const int LowestPort = 11_000;
    private const int UsualEphemeralStart = 32_768;
    private const string EphemeralRangeFile = "/proc/sys/net/ipv4/ip_local_port_range";

    private static readonly Lock Gate = new();
    private static readonly int End = EphemeralStart();
    // Kept from the garbage collector, which would close them.
    private static readonly List<UdpClient> Reservations = [];
    // A random start spares the walk over what others have reserved.
    private static int _next = Random.Shared.Next(LowestPort, End);

    public static int Take()
    {
        lock (Gate)
        {
            for (var tried = LowestPort; tried < End; tried++)
            {
                _next = _next + 1 >= End ? LowestPort : _next + 1;
                if (TryReserve(_next))
                    return _next;
            }
        }

        throw new InvalidOperationException($"No free loopback port between {LowestPort} and {End}.");
    }

    /// <summary>False: somebody listens there or has reserved it.</summary>
    public static bool TryReserve(int port)
    {
        var address = new IPEndPoint(IPAddress.Loopback, port);
        try
        {
            // It does not listen, which would keep the port's owner out.
            using var probe = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            probe.Bind(address);
            lock (Gate)
                Reservations.Add(new(address));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static int EphemeralStart()
    {
        if (!File.Exists(EphemeralRangeFile))
            return UsualEphemeralStart;
        var first = File.ReadAllText(EphemeralRangeFile).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)[0];
        var start = int.Parse(first, CultureInfo.InvariantCulture);
        return start > LowestPort + 1_000 ? start : UsualEphemeralStart;
    }
}
