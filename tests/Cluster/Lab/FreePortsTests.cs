using System.Net;
using System.Net.Sockets;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Cluster.Lab;

/// <summary>Test projects run side by side, and a test that gets another's port takes that one's node for its own.</summary>
public sealed class FreePortsTests
{
    [Fact]
    public void A_port_that_was_handed_out_stays_reserved_while_nobody_listens()
    {
        var port = FreePorts.Take();
        GC.Collect();
        GC.WaitForPendingFinalizers();

        Assert.False(FreePorts.TryReserve(port));
    }

    [Fact]
    public void A_port_at_which_somebody_listens_is_not_free()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();

        Assert.False(FreePorts.TryReserve(((IPEndPoint)listener.LocalEndpoint).Port));
    }
}
