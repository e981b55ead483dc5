using System.Net.Sockets;
using AdvoCache.Log;
using AdvoCache.Tests.Log.Raft;

namespace AdvoCache.Tests.Log.Polling;

public sealed class GroupSendTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly EventLoops _loops = new(1);
    private readonly List<IDisposable> _opened = [];

    public void Dispose()
    {
        _opened.ForEach(static opened => opened.Dispose());
        _loops.Dispose();
    }

    [AioFact]
    public void Each_socket_gets_its_own_bytes()
    {
        var pairs = Enumerable.Range(0, GroupSend.MaxSends).Select(_ => Open()).ToArray();
        Send[] sends = [.. pairs.Select(static (pair, number) => new Send(pair.Near, Filled(number, GroupSend.MaxBytesEach - number)))];
        GroupSend.Try(sends);
        Assert.All(sends, static send => Assert.Equal(send.Bytes.Length, send.Sent));
        Assert.All(pairs, (pair, number) => Assert.Equal(sends[number].Bytes.ToArray(), Received(pair.Far, sends[number].Sent)));
    }

    [AioFact]
    public void What_it_cannot_send_is_left_to_the_caller_and_keeps_nothing_from_the_others()
    {
        var (closed, reset, roomy, healthy) = (Open(), Open(), Open(), Open());
        closed.Near.Dispose();
        reset.Far.Close(timeout: 0);
        Send[] sends =
        [
            new(closed.Near, Filled(1, 5)), new(reset.Near, Filled(2, 5)), new(Stream.Null, Filled(3, 5)),
            new(roomy.Near, Filled(4, GroupSend.MaxBytesEach + 1)), new(healthy.Near, Filled(5, 5)),
        ];
        // From the second time on the system would end a process that does not ignore SIGPIPE.
        for (var time = 0; time < 3; time++)
        {
            GroupSend.Try(sends);
            Assert.Equal([0, 0, 0, 0, 5], sends.Select(static send => send.Sent));
        }
        Assert.Equal(Filled(5, 15), Received(healthy.Far, 15));
        Assert.Equal(0, roomy.Far.Available);
    }

    [AioFact]
    public async Task It_does_not_wait_for_who_does_not_read_and_tells_how_much_was_taken()
    {
        var (near, far) = Open();
        var taken = await Task.Run(() =>
        {
            var all = new List<byte>();
            for (var number = 0; ; number++)
            {
                Span<Send> send = [new(near, Filled(number, 1000))];
                GroupSend.Try(send);
                all.AddRange(send[0].Bytes.Span[..send[0].Sent]);
                if (send[0].Sent == 0)
                    return all;
            }
        }).WaitAsync(Patience);
        await near.DisposeAsync();
        Assert.NotEmpty(taken);
        Assert.True(Received(far, taken.Count).AsSpan().SequenceEqual([.. taken]));
        Assert.Equal(0, await far.ReceiveAsync(new byte[1]).WaitAsync(Patience));
    }

    private static byte[] Filled(int with, int length) => [.. Enumerable.Repeat((byte)with, length)];

    private static byte[] Received(Socket socket, int length)
    {
        var bytes = new byte[length];
        using var stream = new NetworkStream(socket) { ReadTimeout = (int)Patience.TotalMilliseconds };
        stream.ReadExactly(bytes);
        return bytes;
    }

    private (Stream Near, Socket Far) Open()
    {
        var (near, far) = ConnectedPair.Sockets();
        var stream = _loops.StreamOf(near);
        _opened.AddRange(stream, far);
        return (stream, far);
    }
}
