namespace AdvoCache.Host.Sockets;

/// <summary>A connection's own bytes, past everything that HTTP puts before them.</summary>
internal interface IDirectStream
{
    Stream Stream { get; }

    /// <summary>HTTP, and a WebSocket of its, may read only so many more bytes, and fail then; null: any number. Not while they read.</summary>
    void Ration(int? bytes);

    /// <summary>Takes what HTTP has read ahead and left, once the handshake is through. HTTP reads no more, so what follows is read from <see cref="Stream"/>.</summary>
    byte[] TakeReadAhead();
}
