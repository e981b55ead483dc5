using System.Buffers;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using AdvoCache.Log;
using AdvoCache.Tests.Log.Raft;

namespace AdvoCache.Tests.Log.Polling;

/// <summary>A socket is told ready only once for what comes together, so most that can go wrong here is a wait without end.</summary>
public sealed class LoopStreamTests : IDisposable
{
    private const int MoreThanTheKernelKeeps = 32 << 20;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly EventLoops _loops = new(1);
    private readonly byte[] _buffer = new byte[16];
    private readonly Socket _near;
    private readonly Socket _far;
    private readonly Stream _stream;

    public LoopStreamTests()
    {
        (_near, _far) = ConnectedPair.Sockets();
        _near.NoDelay = _far.NoDelay = true;
        _stream = _loops.StreamOf(_near);
    }

    public void Dispose()
    {
        _stream.Dispose();
        _far.Dispose();
        _loops.Dispose();
    }

    [LinuxFact]
    public async Task A_write_that_has_to_wait_for_room_arrives_whole()
    {
        var (sent, arrived) = (new byte[MoreThanTheKernelKeeps], new byte[MoreThanTheKernelKeeps]);
        new Random(1).NextBytes(sent);
        var writing = _stream.WriteAsync(sent).AsTask();
        Assert.False(writing.IsCompleted);

        await using var other = _loops.StreamOf(_far);
        await Task.WhenAll(writing, other.ReadExactlyAsync(arrived).AsTask()).WaitAsync(Patience);
        Assert.True(sent.AsSpan().SequenceEqual(arrived));
    }

    [LinuxFact]
    public async Task A_send_that_fails_on_a_sound_connection_ends_it_for_the_other_end_whose_bytes_are_still_read()
    {
        // Bytes that are nowhere: the failure that a test can ask of the system.
        Assert.Throws<IOException>(() => SocketCalls.Send(_near.SafeHandle, new(ref Unsafe.NullRef<byte>())));

        Assert.Equal(0, await _far.ReceiveAsync(new byte[1]).WaitAsync(Patience));
        await _far.SendAsync(new byte[3]);
        Assert.Equal(3, await ReadAsync());
    }

    [LinuxFact]
    public async Task The_end_that_comes_together_with_the_last_bytes_is_read_behind_them()
    {
        var reading = ReadAsync();
        using (await HeldLoop.HoldAsync(_loops))
        {
            await _far.SendAsync(new byte[3]);
            _far.Shutdown(SocketShutdown.Send);
        }
        Assert.Equal(3, await reading);
        Assert.Equal(0, await ReadAsync());
    }

    [LinuxFact]
    public async Task What_comes_behind_an_urgent_byte_is_read()
    {
        var reading = ReadAsync();
        using (await HeldLoop.HoldAsync(_loops))
        {
            await _far.SendAsync(new byte[3], SocketFlags.OutOfBand);
            await _far.SendAsync(new byte[5]);
        }
        Assert.Equal(2, await reading);
        Assert.Equal(5, await ReadAsync());
    }

    [LinuxFact]
    public async Task A_read_without_room_waits_for_bytes_and_leaves_them()
    {
        var waiting = _stream.ReadAsync(Memory<byte>.Empty).AsTask();
        Assert.False(waiting.IsCompleted);
        await _far.SendAsync(new byte[3]);
        Assert.Equal(0, await waiting.WaitAsync(Patience));
        Assert.Equal(3, await ReadAsync());
    }

    [LinuxFact]
    public async Task A_read_that_is_cancelled_loses_nothing()
    {
        using var cancel = new CancellationTokenSource();
        var reading = ReadAsync(cancel.Token);
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);
        await _far.SendAsync(new byte[3]);
        Assert.Equal(3, await ReadAsync());
    }

    [LinuxFact]
    public async Task Closing_ends_the_read_and_the_write_that_wait()
    {
        var (reading, writing) = (ReadAsync(), _stream.WriteAsync(new byte[MoreThanTheKernelKeeps]).AsTask());
        await _stream.DisposeAsync();
        await Assert.ThrowsAsync<IOException>(() => reading);
        await Assert.ThrowsAsync<IOException>(() => writing.WaitAsync(Patience));
        await Assert.ThrowsAsync<IOException>(() => ReadAsync());
    }

    [LinuxFact]
    public async Task A_reset_ends_the_write_that_waits()
    {
        var writing = _stream.WriteAsync(new byte[MoreThanTheKernelKeeps]).AsTask();
        _far.Close(timeout: 0);
        await Assert.ThrowsAsync<IOException>(() => writing.WaitAsync(Patience));
    }

    [LinuxFact]
    public async Task A_second_read_at_once_is_refused_and_the_first_goes_on()
    {
        var first = ReadAsync();
        await Assert.ThrowsAsync<InvalidOperationException>(() => ReadAsync());
        await _far.SendAsync(new byte[3]);
        Assert.Equal(3, await first);
    }

    [LinuxFact]
    public async Task Who_always_has_more_to_read_leaves_the_loop_to_the_others()
    {
        const int Bytes = 1000;
        using var buffer = new WatchedByte();
        var reading = ReadAllAsync(buffer.Memory);
        await _far.SendAsync(new byte[Bytes]);
        await reading.WaitAsync(Patience);
        Assert.InRange(buffer.ReadsOnLoop, 1, LoopStream.MaxReadsAtOnce + 1);

        async Task ReadAllAsync(Memory<byte> into)
        {
            for (var read = 0; read < Bytes;)
                read += await _stream.ReadAsync(into).ConfigureAwait(false);
        }
    }

    [LinuxFact]
    public async Task No_byte_is_missed_that_arrives_while_another_thread_begins_to_read()
    {
        for (var i = 0; i < 20_000; i++)
        {
            await _far.SendAsync(new[] { (byte)i });
            Thread.SpinWait(i % 200);
            Assert.Equal((1, (byte)i), (await ReadAsync(), _buffer[0]));
        }
    }

    private Task<int> ReadAsync(CancellationToken token = default) => _stream.ReadAsync(_buffer, token).AsTask().WaitAsync(Patience, CancellationToken.None);

    /// <summary>Counts where it is read into. Where the reader goes on tells less: the pool may be through with a read before the loop has come to await it.</summary>
    private sealed class WatchedByte : MemoryManager<byte>
    {
        private readonly byte[] _byte = new byte[1];

        internal int ReadsOnLoop { get; private set; }

        public override Span<byte> GetSpan()
        {
            ReadsOnLoop += EventLoop.IsCurrent ? 1 : 0;
            return _byte;
        }

        public override MemoryHandle Pin(int elementIndex = 0) => throw new NotSupportedException();

        public override void Unpin() => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
        }
    }
}
