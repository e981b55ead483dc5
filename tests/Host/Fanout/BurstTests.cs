using AdvoCache.Host.Connections;
using AdvoCache.Host.Fanout;
using AdvoCache.Host.Frames;

namespace AdvoCache.Tests.Host.Fanout;

/// <summary>More changes than are written meanwhile. The test has all places of the writers, so nothing leaves until it gives one up.</summary>
public sealed class BurstTests
{
    private readonly OutboxWriters _writers = new();
    private readonly SheetFeed _feed = new();
    private readonly OutboxLimits _limits = new(long.MaxValue);

    public BurstTests()
    {
        while (_writers.TryJoin())
        {
        }
    }

    [Theory]
    [InlineData(100, 100, false)]
    [InlineData(4_000, 4_000, false)]
    [InlineData(4_000, 4_000, true)]
    [InlineData(4_000, 9_000, false)]
    public void A_burst_is_kept_once_and_not_for_each_client(int oneBytes, int otherBytes, bool isDelivered)
    {
        const int BurstBytes = 4_000_000;
        for (var i = 0; i < 100; i++)
            Join(Stream.Null);
        var (one, other, before) = (new byte[oneBytes], new byte[otherBytes], GC.GetAllocatedBytesForCurrentThread());
        for (var told = 0; told < BurstBytes; told += oneBytes + otherBytes)
        {
            _feed.Tell(one, sender: null);
            _feed.Tell(other, sender: null);
            if (isDelivered)
                _feed.Deliver();
        }
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, BurstBytes, 8 * BurstBytes);
    }

    [Theory]
    [InlineData(900, false)]
    [InlineData(1_100, true)]
    public void It_counts_once_for_the_limit_of_all(int kilobytes, bool areCutOff)
    {
        var limits = new OutboxLimits(long.MaxValue, bytesOfAll: 900_000);
        Outbox[] clients = [.. Enumerable.Range(0, SheetFeed.SharedAmong).Select(_ => Join(Stream.Null, limits))];
        for (var i = 0; i < kilobytes; i++)
            _feed.Tell(new byte[1_000], sender: null);
        Assert.All(clients, client => Assert.Equal(areCutOff, client.Overflowed));
    }

    [Fact]
    public async Task An_outbox_with_much_to_write_stands_in_line_again()
    {
        const int Turns = 4;
        using var socket = new MemoryStream();
        var client = Join(socket);
        client.Text("a"u8);
        Assert.True(client.TryBeginHere());
        for (var i = 0; i < Turns; i++)
            client.ShareFrames(new byte[OutboxWriters.TurnBytes]);
        client.Finish();

        client.Write();
        Assert.Equal(1, socket.Length / OutboxWriters.TurnBytes);

        _writers.WriteHere(crowded: false);
        await client.Ended;
        Assert.Equal(Turns, socket.Length / OutboxWriters.TurnBytes);
    }

    /// <summary>Clients come and go around the number from which they share. In the second half the writers are at work too.</summary>
    [Theory]
    [InlineData(1, 300)]
    [InlineData(2, 5_000)]
    [InlineData(3, 12_000)]
    [InlineData(4, 100_000)]
    public async Task Each_client_gets_exactly_its_bytes(int seed, int maxBytes)
    {
        var (random, steps) = (new Random(seed), Math.Min(20_000, 20_000_000 / maxBytes));
        List<(Outbox Outbox, MemoryStream Got, MemoryStream Owed)> all = [], here = [];
        for (var step = 0; step < steps; step++)
        {
            if (step == steps / 2)
                _writers.WriteHere(crowded: false);
            while (here.Count < SheetFeed.SharedAmong - 1 || (here.Count <= SheetFeed.SharedAmong && random.Next(100) == 0))
            {
                var socket = new MemoryStream();
                here.Add((Join(socket), socket, new()));
                all.Add(here[^1]);
            }
            var (one, message) = (here[random.Next(here.Count)], new byte[random.Next(random.Next(maxBytes))]);
            random.NextBytes(message);
            var frame = new byte[FrameHeader.MaxBytes + message.Length];
            frame = frame[..FrameHeader.Frame(frame, Opcode.Text, message)];
            switch (random.Next(100))
            {
                case 0:
                    _feed.Leave(one.Outbox);
                    here.Remove(one);
                    break;
                case < 4:
                    _feed.Deliver();
                    break;
                case < 10:
                    ReadReplies.OfThisThread.Flush(one.Outbox);
                    break;
                case < 25:
                    one.Outbox.Text(message);
                    one.Owed.Write(frame);
                    break;
                default:
                    _feed.Tell(message, one.Outbox);
                    here.FindAll(client => client != one).ForEach(client => client.Owed.Write(frame));
                    break;
            }
        }
        _feed.Deliver();
        foreach (var (outbox, got, owed) in all)
        {
            outbox.Finish();
            await outbox.Ended;
            Assert.True(owed.ToArray().AsSpan().SequenceEqual(got.ToArray()));
        }
    }

    private Outbox Join(Stream socket, OutboxLimits? limits = null)
    {
        var outbox = new Outbox(socket, _writers, limits ?? _limits, static () => { });
        _feed.Join(outbox);
        return outbox;
    }
}
