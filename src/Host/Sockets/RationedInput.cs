namespace AdvoCache.Host.Sockets;

/// <summary>Reads a connection's stream for HTTP, and for a while no more of it than a ration. For one reader.</summary>
internal sealed class RationedInput(Stream stream) : Stream
{
    /// <summary>How many bytes may still be read; null: any number. A read beyond them throws an <see cref="IOException"/>.</summary>
    internal int? Ration { get; set; }

    public override bool CanRead => true;

    public override bool CanWrite => false;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        => Ration is { } ration ? ReadWithinAsync(ration, buffer, cancellationToken) : stream.ReadAsync(buffer, cancellationToken);

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Flush() => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    private async ValueTask<int> ReadWithinAsync(int ration, Memory<byte> buffer, CancellationToken token)
    {
        if (ration == 0)
            throw new IOException("The other end has sent more than it may.");
        var read = await stream.ReadAsync(buffer[..Math.Min(ration, buffer.Length)], token);
        Ration -= read;
        return read;
    }
}
