using System.Buffers;
using AdvoCache.Log;
using AdvoCache.Tests.Log.Polling;
using AdvoCache.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace AdvoCache.Tests.Log.Raft;

/// <summary>Frames between two nodes, over real sockets.</summary>
public sealed class RaftConnectionTests : IDisposable
{
    private readonly RaftConnection _near;
    private readonly RaftConnection _far;

    public RaftConnectionTests() => (_near, _far) = ConnectedPair.Open();

    public void Dispose()
    {
        _near.Dispose();
        _far.Dispose();
    }

    [Fact]
    public async Task Frames_arrive_whole_in_whatever_pieces_they_travel()
    {
        byte[] frames = [.. Frame(3), .. Frame(0), .. Frame(70_000)];
        var sending = Task.Run(() =>
        {
            foreach (var piece in frames.Take(8).Chunk(1).Concat(frames.Skip(8).Chunk(999)))
                _near.Send(piece);
        });
        foreach (var length in (int[])[3, 0, 70_000])
        {
            Assert.True(_far.TryRead(out var frame));
            Assert.True(frame.Span.SequenceEqual(Frame(length).AsSpan(RaftConnection.LengthBytes)));
        }
        await sending;
    }

    [Fact]
    public void The_system_tells_the_round_trip()
    {
        if (!OperatingSystem.IsLinux())
            return;
        _near.Send(Frame(3));
        Assert.True(_far.TryRead(out _));
        Assert.InRange(_near.RoundTrip, TimeSpan.FromMicroseconds(1), TimeSpan.FromSeconds(10));
    }

    /// <summary>The thread that proposes entries sends them too; a member that hangs must not hold it up.</summary>
    [Fact]
    public void Sending_does_not_wait_for_a_node_that_does_not_read()
    {
        var frame = Frame(1024 * 1024);
        for (var i = 0; i < 32; i++)
            _near.Send(frame);
        for (var i = 0; i < 32; i++)
        {
            Assert.True(_far.TryRead(out var arrived));
            Assert.True(arrived.Span.SequenceEqual(frame.AsSpan(RaftConnection.LengthBytes)));
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Who_reads_is_told_that_the_connection_ended(bool byOtherSide)
    {
        var reading = Task.Run(() => _far.TryRead(out _));
        _near.Send(Frame(100).AsSpan(..50));
        (byOtherSide ? _near : _far).Dispose();
        Assert.False(await reading.WaitAsync(TimeSpan.FromSeconds(30)));
    }

    [PolicyFact]
    public async Task Who_shares_the_processor_does_not_spin_and_has_the_batch_policy_while_it_sleeps()
    {
        var (time, yields) = (new FakeTimeProvider(), 0);
        var spinner = new Spinner(time, () => time.Advance(TimeSpan.FromMicroseconds(++yields * 101)));
        spinner.Yield();
        spinner.Yield();
        var (near, far) = ConnectedPair.Sockets();
        using RaftConnection leader = new(new(near)), follower = new(new(far), spinner);

        var reader = new ScheduledThread(() =>
        {
            Assert.True(follower.TryRead(out _));
            Assert.Equal(ScheduledThread.Ordinary, ScheduledThread.OwnPolicy);
        });
        await Eventually.Until("the reader has the batch policy", () => reader.Done.IsCompleted || reader.Policy == ScheduledThread.Batch);
        leader.Send(Frame(3));
        await reader.Done;
        Assert.Equal(2, yields);
    }

    /// <summary>With the batch policy a lone change would wait for threads that compute.</summary>
    [PolicyFact]
    public async Task Who_does_not_share_it_sleeps_with_the_ordinary_policy()
    {
        var time = new FakeTimeProvider();
        var (near, far) = ConnectedPair.Sockets();
        using RaftConnection leader = new(new(near)), follower = new(new(far), new(time, () => time.Advance(TimeSpan.FromMicroseconds(10))));
        var mayBeAsleep = new TaskCompletionSource();

        var reader = new ScheduledThread(() => Assert.True(follower.TryRead(out _, maySleep: () =>
        {
            mayBeAsleep.TrySetResult();
            return TimeSpan.FromSeconds(30);
        })));
        await Eventually.Until("the reader sleeps", () => mayBeAsleep.Task.IsCompleted && reader.Sleeps);
        Assert.Equal(ScheduledThread.Ordinary, reader.Policy);
        leader.Send(Frame(3));
        await reader.Done;
    }

    [Fact]
    public void A_length_that_cannot_be_ends_the_reading()
    {
        _near.Send([255, 255, 255, 255, 0]);
        Assert.False(_far.TryRead(out _));
    }

    [Fact]
    public void A_message_comes_out_as_it_went_in()
    {
        var sent = new RaftMessage(RaftRequest.Append, Term: 7, Index: 1234567890123, IndexTerm: 6, Committed: 1234567890000);
        var buffer = new ArrayBufferWriter<byte>();
        sent.Begin(buffer);
        RaftMessage.Add(buffer, term: 6, "first"u8);
        RaftMessage.Add(buffer, term: 7, ""u8);
        _near.Send(RaftMessage.End(buffer));

        Assert.True(_far.TryRead(out var frame));
        Assert.Equal(sent, RaftMessage.Read(frame.Span));
        var entries = frame.Span[RaftMessage.HeaderBytes..];
        Assert.True(RaftMessage.TryTakeEntry(ref entries, out var term, out var payload));
        Assert.Equal((6L, "first"), (term, System.Text.Encoding.UTF8.GetString(payload)));
        Assert.True(RaftMessage.TryTakeEntry(ref entries, out term, out payload));
        Assert.Equal((7L, 0), (term, payload.Length));
        Assert.False(RaftMessage.TryTakeEntry(ref entries, out _, out _));
    }

    private static byte[] Frame(int length)
    {
        var frame = new byte[RaftConnection.LengthBytes + length];
        BitConverter.TryWriteBytes(frame, length);
        for (var i = 0; i < length; i++)
            frame[RaftConnection.LengthBytes + i] = (byte)(i * 31 + length);
        return frame;
    }
}
