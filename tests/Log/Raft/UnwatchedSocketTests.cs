using System.Net;
using System.Net.Sockets;
using AdvoCache.Log;

namespace AdvoCache.Tests.Log.Raft;

/// <summary>What goes before a <see cref="RaftConnection"/>, over real sockets.</summary>
public sealed class UnwatchedSocketTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public UnwatchedSocketTests() => _listener.Start();

    private int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void Dispose() => _listener.Dispose();

    /// <summary>It would wake a thread for every message between two nodes: a third of what a lone write costs.</summary>
    [Fact]
    public async Task The_runtime_never_watches_it()
    {
        using var near = await UnwatchedSocket.ConnectAsync(new DnsEndPoint("localhost", Port), CancellationToken.None);
        using var far = new UnwatchedSocket(await _listener.AcceptSocketAsync());
        var received = new byte[3];
        var receiving = far.ReceiveAsync(received, CancellationToken.None);
        await near.SendAsync("one"u8.ToArray(), CancellationToken.None);
        await receiving.WaitAsync(Patience);

        Assert.Equal("one"u8, received);
        if (OperatingSystem.IsLinux())
            Assert.DoesNotContain(Watched(), descriptor => descriptor == near.Socket.Handle || descriptor == far.Socket.Handle);
    }

    [Fact]
    public async Task Where_nobody_listens_connecting_fails()
    {
        var port = Port;
        _listener.Stop();
        await Assert.ThrowsAsync<SocketException>(() => UnwatchedSocket.ConnectAsync(new IPEndPoint(IPAddress.Loopback, port), CancellationToken.None).WaitAsync(Patience));
    }

    [Fact]
    public async Task Waiting_ends_with_the_connection_or_when_it_is_cancelled()
    {
        using var near = await UnwatchedSocket.ConnectAsync(_listener.LocalEndpoint, CancellationToken.None);
        using var cancelled = new CancellationTokenSource();
        var waiting = near.ReceiveAsync(new byte[1], cancelled.Token);
        await cancelled.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting.WaitAsync(Patience));

        (await _listener.AcceptSocketAsync()).Dispose();
        await Assert.ThrowsAsync<EndOfStreamException>(() => near.ReceiveAsync(new byte[1], CancellationToken.None).WaitAsync(Patience));
    }

    /// <summary>The sockets in the process's epoll sets.</summary>
    private static IEnumerable<nint> Watched()
        => from descriptor in Directory.EnumerateFiles("/proc/self/fd")
           where new FileInfo(descriptor).LinkTarget?.Contains("eventpoll", StringComparison.Ordinal) is true
           from line in InfoOf(descriptor)
           where line.StartsWith("tfd:", StringComparison.Ordinal)
           select nint.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], System.Globalization.CultureInfo.InvariantCulture);

    private static string[] InfoOf(string descriptor)
    {
        try
        {
            return File.ReadAllLines("/proc/self/fdinfo/" + Path.GetFileName(descriptor));
        }
        catch (IOException)
        {
            return []; // another test has closed it meanwhile
        }
    }
}
