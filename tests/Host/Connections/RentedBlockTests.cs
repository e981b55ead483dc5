using System.Buffers;
using AdvoCache.Host.Connections;
using AdvoCache.Host.Frames;

namespace AdvoCache.Tests.Host.Connections;

/// <summary>A block goes from one tenant's client to another's, so it must be returned once, and only when nobody looks at it.</summary>
public sealed class RentedBlockTests
{
    private readonly SpoilingPool _pool = new();

    [Theory]
    [InlineData(3)]
    [InlineData(300)]
    [InlineData(20_000)]
    [InlineData(200_000)]
    public async Task Whatever_is_queued_arrives_as_it_was_and_all_blocks_come_back(int longest)
    {
        var random = new Random(longest);
        using var stream = new HeldStream();
        var outbox = OutboxOf(stream);
        var expected = new ArrayBufferWriter<byte>();
        while (expected.WrittenCount < 1_000_000 + (100 * longest))
        {
            var payload = new byte[random.Next(longest)];
            random.NextBytes(payload);
            var length = FrameHeader.Frame(expected.GetSpan(FrameHeader.MaxBytes + payload.Length), Opcode.Text, payload);
            expected.Advance(length);
            if (random.Next(4) == 0)
                outbox.ShareFrames(expected.WrittenSpan[^length..].ToArray());
            else
                outbox.Text(payload);
            if (random.Next(4 * CopyBuffer.BlockBytes) < length)
                outbox.FlushHere();
        }
        outbox.Finish();
        await outbox.Ended;

        Assert.True(expected.WrittenSpan.SequenceEqual(stream.ToArray()));
        Assert.Equal(0, _pool.Rented);
    }

    [Fact]
    public void A_reader_that_writes_its_own_replies_holds_no_block_afterwards()
    {
        var outbox = OutboxOf(Stream.Null);
        outbox.Text(new byte[10_000]);
        Assert.Equal(0, _pool.Rented);
        outbox.Text(new byte[2 * CopyBuffer.BlockBytes]);
        Assert.Equal(3, _pool.Rented);
        outbox.FlushHere();
        Assert.Equal(0, _pool.Rented);
    }

    [Fact]
    public async Task A_block_whose_write_waits_or_has_failed_goes_to_nobody()
    {
        var write = new TaskCompletionSource();
        using var stream = new HeldStream { Until = write.Task };
        var outbox = OutboxOf(stream);
        outbox.Text(new byte[CopyBuffer.BlockBytes / 2]);
        outbox.FlushHere();
        outbox.Abandon();
        Assert.Equal(1, _pool.Rented);

        write.SetException(new IOException());
        await outbox.Ended;
        Assert.Equal(1, _pool.Rented);
    }

    private Outbox OutboxOf(Stream stream) => new(stream, new OutboxWriters { Blocks = _pool }, new(long.MaxValue), static () => { });

    private sealed class HeldStream : MemoryStream
    {
        internal Task Until { get; init; } = Task.CompletedTask;

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await Until;
            await base.WriteAsync(buffer, cancellationToken);
        }
    }

    /// <summary>Writes over what is returned, as the next client would. One outbox uses it, under its lock.</summary>
    private sealed class SpoilingPool : ArrayPool<byte>
    {
        internal int Rented { get; private set; }

        public override byte[] Rent(int minimumLength)
        {
            Rented++;
            return new byte[minimumLength];
        }

        public override void Return(byte[] array, bool clearArray = false)
        {
            Rented--;
            Array.Clear(array);
        }
    }
}
