using System.Net.Sockets;
using AdvoCache.Log;
using AdvoCache.Tests.Log.Raft;

namespace AdvoCache.Tests.Log.Polling;

/// <summary>The loop is held while bytes arrive, so that they are of one round, or the test can fill a group in its place.</summary>
public sealed class GroupReceiveTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly EventLoops _loops = new(1);
    private readonly GroupReceive _group = new();
    private readonly List<Client> _clients = [];

    public void Dispose()
    {
        _clients.ForEach(static client => client.Dispose());
        _group.Dispose();
        _loops.Dispose();
    }

    [AioFact]
    public async Task Each_read_of_a_round_gets_its_own_bytes_then_the_rest_and_what_comes_later()
    {
        int[] rooms = [5, 6, 3, AioContext.MaxBytesEach, AioContext.MaxBytesEach + 1];
        var clients = Connect((2 * GroupReceive.MaxReads) + 20);
        Task<byte[]>[] reads;
        using (await HeldLoop.HoldAsync(_loops))
        {
            reads = [.. clients.Select((client, number) => client.ReadAsync(rooms[number % rooms.Length]))];
            Assert.All(clients, static (client, number) => client.Deliver((byte)number, 1, 2, 3, 4));
        }
        foreach (var (number, client) in clients.Index())
        {
            byte[] sent = [(byte)number, 1, 2, 3, 4];
            var first = await reads[number];
            Assert.Equal(sent.Take(rooms[number % rooms.Length]), first);
            if (first.Length < sent.Length)
                Assert.Equal(sent[first.Length..], await client.ReadAsync());
            var later = client.ReadAsync();
            client.Send(9);
            Assert.Equal([9], await later);
        }
    }

    [AioFact]
    public async Task The_sockets_of_a_group_are_read_before_the_first_goes_on_unless_they_are_few()
    {
        Assert.Equal(0, (await UnreadAsEachGoesOn(GroupReceive.MinReads))[0]);
        Assert.Equal(0, (await UnreadAsEachGoesOn(GroupReceive.MaxReads + GroupReceive.MinReads))[GroupReceive.MaxReads]);
        Assert.Equal(GroupReceive.MinReads - 2, (await UnreadAsEachGoesOn(GroupReceive.MinReads - 1))[0]);
    }

    [AioFact]
    public async Task A_reset_is_still_told_as_one()
    {
        var clients = Connect(GroupReceive.MinReads);
        Task<byte[]>[] reads;
        using (await HeldLoop.HoldAsync(_loops))
        {
            reads = [.. clients.Select(static client => client.ReadAsync())];
            Assert.All(clients, static client => client.Reset());
        }
        await Assert.AllAsync(reads, static read => Assert.ThrowsAsync<IOException>(() => read));
    }

    [AioFact]
    public async Task A_read_that_is_cancelled_when_it_is_filled_has_its_bytes_and_the_next_waits_for_no_signal()
    {
        using var cancel = new CancellationTokenSource();
        var clients = Connect(GroupReceive.MinReads);
        using var held = await HeldLoop.HoldAsync(_loops);
        var reads = clients.Select(client => client.ReadAsync(token: cancel.Token)).ToArray();
        clients[0].Deliver(1, 2);
        Array.ForEach(clients, client => _group.Add(client.Stream));
        _group.Fill();
        clients[0].Deliver(3);

        await cancel.CancelAsync();

        Assert.Equal([1, 2], await reads[0]);
        Assert.Equal([3], await clients[0].ReadAsync());
        await Assert.AllAsync(reads[1..], static read => Assert.ThrowsAnyAsync<OperationCanceledException>(() => read));
    }

    [AioFact]
    public async Task A_signal_for_a_borrowed_read_is_not_lost_nor_is_closing()
    {
        var clients = Connect(GroupReceive.MinReads);
        using var held = await HeldLoop.HoldAsync(_loops);
        var reads = clients.Select(static client => client.ReadAsync()).ToArray();
        Array.ForEach(clients, client => _group.Add(client.Stream));
        await clients[0].Stream.DisposeAsync();
        clients[1].Deliver(7);
        ((IWatcher)clients[1].Stream).Ready(Readiness.Readable);
        Assert.Equal(1, clients[1].Unread);

        _group.Fill();

        await Assert.ThrowsAsync<IOException>(() => reads[0]);
        Assert.Equal([7], await reads[1]);
    }

    [AioFact]
    public async Task The_read_behind_one_that_was_filled_as_it_was_closed_does_not_wait()
    {
        var clients = Connect(2);
        var closed = clients[0].Stream;
        Task<int>? next = null;
        _ = closed.AfterNextByte(() => next = closed.ReadAsync(new byte[1]).AsTask(), room: 2);
        var onTheLoop = clients[1].Stream.AfterNextByte(() =>
        {
            Assert.True(closed.TryBorrowRead(out _));
            clients[0].Dispose();
            // The one signal for that comes first.
            ((IWatcher)closed).Ready(Readiness.Readable);
            closed.GiveBackRead([7]);
            Assert.True(next?.IsFaulted);
        });

        clients[1].Send(1);

        await onTheLoop.WaitAsync(Patience);
    }

    private async Task<List<int>> UnreadAsEachGoesOn(int count)
    {
        var clients = Connect(count);
        List<int> unread = [];
        Task[] reads;
        using (await HeldLoop.HoldAsync(_loops))
        {
            reads = [.. clients.Select(client => client.Stream.AfterNextByte(() => unread.Add(clients.Sum(static each => each.Unread))))];
            Assert.All(clients, static client => client.Deliver(1));
        }
        await Task.WhenAll(reads).WaitAsync(Patience);
        return unread;
    }

    private Client[] Connect(int count)
    {
        Client[] clients = [.. Enumerable.Range(0, count).Select(_ => new Client(_loops))];
        _clients.AddRange(clients);
        return clients;
    }

    private sealed class Client : IDisposable
    {
        private readonly Socket _near;
        private readonly Socket _far;

        internal Client(EventLoops loops)
        {
            (_near, _far) = ConnectedPair.Sockets();
            _far.NoDelay = true;
            Stream = (LoopStream)loops.StreamOf(_near);
        }

        internal LoopStream Stream { get; }

        internal int Unread => _near.Available;

        internal void Send(params byte[] bytes) => _far.Send(bytes);

        /// <summary>While the loop is held.</summary>
        internal void Deliver(params byte[] bytes)
        {
            Send(bytes);
            Assert.True(_near.Poll(Patience, SelectMode.SelectRead));
        }

        internal void Reset() => _far.Close(timeout: 0);

        internal async Task<byte[]> ReadAsync(int room = 16, CancellationToken token = default)
        {
            var bytes = new byte[room];
            return bytes[..await Stream.ReadAsync(bytes, token).AsTask().WaitAsync(Patience, CancellationToken.None)];
        }

        public void Dispose()
        {
            Stream.Dispose();
            _near.Dispose();
            _far.Dispose();
        }
    }
}
