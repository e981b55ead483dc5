using DotNext.IO;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace AdvoCache.Log;

/// <summary>An entry of the log as the Raft library sees it: from memory, or from its file, or the snapshot that stands for it.</summary>
internal readonly struct StoredEntry : IRaftLogEntry
{
    private readonly ReadOnlyMemory<byte> _payload;
    private readonly object? _source;
    private readonly int _offset;

    internal StoredEntry(long term, ReadOnlyMemory<byte> payload)
    {
        Term = term;
        _payload = payload;
        PayloadBytes = payload.Length;
    }

    internal StoredEntry(long term, Segment segment, int offset, int length)
    {
        Term = term;
        _source = segment;
        _offset = offset;
        PayloadBytes = length;
    }

    internal StoredEntry(ISnapshot snapshot)
    {
        Term = snapshot.Term;
        _source = snapshot;
    }

    public long Term { get; }

    public long? Length => _source is ISnapshot snapshot ? snapshot.Length : PayloadBytes;

    bool ILogEntry.IsSnapshot => _source is ISnapshot;

    bool IDataTransferObject.IsReusable => true;

    internal int PayloadBytes { get; }

    /// <summary>The payload, read from the file if need be.</summary>
    internal ReadOnlyMemory<byte> Payload => Read(buffer: default);

    /// <summary>The same, and the file is read into that buffer if it is long enough.</summary>
    internal ReadOnlyMemory<byte> Read(Memory<byte> buffer)
    {
        if (_source is not Segment)
            return _payload;
        var payload = PayloadBytes <= buffer.Length ? buffer[..PayloadBytes] : new byte[PayloadBytes];
        CopyTo(payload.Span);
        return payload;
    }

    /// <summary>Fills room of <see cref="PayloadBytes"/>, straight from the file if need be.</summary>
    internal void CopyTo(Span<byte> room)
    {
        if (_source is Segment segment)
            segment.Read(room, _offset);
        else
            _payload.Span.CopyTo(room);
    }

    bool IDataTransferObject.TryGetMemory(out ReadOnlyMemory<byte> memory)
    {
        memory = _payload;
        return _source is null;
    }

    public ValueTask WriteToAsync<TWriter>(TWriter writer, CancellationToken token)
        where TWriter : IAsyncBinaryWriter
        => _source is ISnapshot snapshot ? snapshot.WriteToAsync(writer, token) : writer.Invoke(Payload, token);
}
