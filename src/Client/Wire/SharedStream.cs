using System.Buffers;
using System.Runtime.InteropServices;

namespace AdvoCache.Client.Wire;

/// <summary>
/// Lies under a WebSocket, which makes one write for each frame, and puts many messages in one write between those (docs/adr/0112).
/// Invariant: writes do not mix, and no message follows the WebSocket's close frame.
/// </summary>
internal sealed class SharedStream(Stream inner) : Stream
{
    private const byte FinalClose = 0x88;

    /// <summary>Never disposed: who waits for it then would wait for ever.</summary>
    private readonly SemaphoreSlim _turn = new(1);
    private readonly TextFrames _frames = new();
    private bool _isClosing;

    public override bool CanRead => inner.CanRead;

    public override bool CanWrite => inner.CanWrite;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <summary>One caller at a time. After a failure or a cancellation the connection is of no more use.</summary>
    /// <exception cref="IOException">The connection has ended, in whatever way.</exception>
    internal async ValueTask WriteMessagesAsync(List<byte[]> messages, CancellationToken token)
    {
        var frames = ArrayPool<byte>.Shared.Rent(messages.Sum(static message => TextFrames.MaxHeaderBytes + message.Length));
        var length = _frames.Write(CollectionsMarshal.AsSpan(messages), frames);
        try
        {
            await WriteInTurnAsync(frames.AsMemory(0, length), areMessages: true, token).ConfigureAwait(false);
        }
        catch (ObjectDisposedException aborted)
        {
            throw new IOException("The connection is closed.", aborted);
        }
        ArrayPool<byte>.Shared.Return(frames);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) => WriteInTurnAsync(buffer, areMessages: false, cancellationToken);

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) => inner.ReadAsync(buffer, cancellationToken);

    public override int Read(byte[] buffer, int offset, int count) => inner.Read(buffer, offset, count);

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
        // Each write was flushed in its turn.
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            inner.Dispose();
        base.Dispose(disposing);
    }

    private async ValueTask WriteInTurnAsync(ReadOnlyMemory<byte> bytes, bool areMessages, CancellationToken token)
    {
        await _turn.WaitAsync(token).ConfigureAwait(false);
        try
        {
            if (areMessages && _isClosing)
                throw new IOException("The goodbye was said already.");
            _isClosing |= bytes.Span is [FinalClose, ..];
            await inner.WriteAsync(bytes, token).ConfigureAwait(false);
            await inner.FlushAsync(token).ConfigureAwait(false);
        }
        finally
        {
            _turn.Release();
        }
    }
}
