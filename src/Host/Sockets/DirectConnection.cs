using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using AdvoCache.Log;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;

namespace AdvoCache.Host.Sockets;

/// <summary>
/// A connection of <see cref="DirectTransport"/>. Invariant: whoever has awaited a write of Kestrel's may write to <see cref="Stream"/>, and
/// it comes after that.
/// </summary>
internal sealed class DirectConnection : ConnectionContext, IDirectStream, IDuplexPipe
{
    private static long _last;

    private readonly Socket _socket;
    private readonly RationedInput _input;
    /// <summary>Not disposed: it has no timer, and an abort may still be about to cancel it.</summary>
    private readonly CancellationTokenSource _closed = new();
    private int _ended;

    internal DirectConnection(Socket socket, EventLoops loops)
    {
        _socket = socket;
        LocalEndPoint = socket.LocalEndPoint;
        RemoteEndPoint = socket.RemoteEndPoint;
        Stream = loops.StreamOf(socket);
        _input = new(Stream);
        Input = PipeReader.Create(_input, new(leaveOpen: true));
        Output = new SocketOutput(Stream);
        ConnectionClosed = _closed.Token;
        Transport = this;
        Features.Set<IDirectStream>(this);
    }

    public Stream Stream { get; }

    public PipeReader Input { get; }

    public PipeWriter Output { get; }

    public override string ConnectionId { get; set; } = Interlocked.Increment(ref _last).ToString("x", System.Globalization.CultureInfo.InvariantCulture);

    public override IFeatureCollection Features { get; } = new FeatureCollection();

    public override IDictionary<object, object?> Items { get; set; } = new ConnectionItems();

    public override IDuplexPipe Transport { get; set; }

    public void Ration(int? bytes) => _input.Ration = bytes;

    public byte[] TakeReadAhead()
    {
        if (!Input.TryRead(out var ahead))
            return [];
        var bytes = ahead.Buffer.ToArray();
        Input.AdvanceTo(ahead.Buffer.End);
        return bytes;
    }

    public override void Abort(ConnectionAbortedException abortReason) => End(linger: false);

    public override async ValueTask DisposeAsync()
    {
        End(linger: true);
        await base.DisposeAsync();
    }

    private void End(bool linger)
    {
        if (Interlocked.Exchange(ref _ended, 1) != 0)
            return;
        try
        {
            if (linger)
                _socket.Shutdown(SocketShutdown.Both);
            else
                _socket.LingerState = new(enable: true, seconds: 0); // a reset: what the other end has not read is not kept for it
        }
        catch (SocketException)
        {
            // The other end was faster.
        }
        // Before the stream, which might shut it down in order where a reset is meant.
        _socket.Dispose();
        Stream.Dispose();
        _closed.Cancel();
    }
}
