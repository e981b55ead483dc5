using System.Buffers;
using AdvoCache.Host.Frames;

namespace AdvoCache.Host.Connections;

/// <summary>
/// What leaves an outbox together, in order: bytes that were copied here, frames that other batches refer to as well, and deferred messages (docs/adr/0100).
/// It is filled, sealed, written and cleared, by one thread at a time. Invariant: of shared frames, fewer than <see cref="SharedFrom"/> bytes in a row are ever copied here.
/// </summary>
internal sealed class OutboxBatch
{
    /// <summary>Shared frames of so many bytes in a row stay where they are.</summary>
    internal const int SharedFrom = 8 * 1024;

    /// <summary>So many, once the arrays that this keeps from becoming garbage are counted.</summary>
    private const int SharedInBacklogFrom = 256;

    /// <summary>To copy so much costs less than another write.</summary>
    private const int GatheredBytes = 64 * 1024;
    private const int FirstBytes = 4 * 1024;
    private const int KeptBytes = 256 * 1024;
    private const int KeptInserts = 256;

    private readonly List<Insert> _inserts = [];
    private ArrayBufferWriter<byte> _copied = new(FirstBytes);

    /// <summary>The shared frames that came last. The next ones may go on where these end.</summary>
    private ArraySegment<byte> _tail;
    private int _counted;

    internal int CopiedBytes => _copied.WrittenCount;

    /// <summary>What it counts for among its outbox's waiting and deferred bytes until it is written.</summary>
    internal long WaitingBytes { get; set; }
    internal long DeferredBytes { get; set; }

    internal bool IsEmpty => _tail.Count == 0 && CopiedBytes == 0 && _inserts.Count == 0;

    /// <summary>Whether <see cref="Bytes"/> is all of it, once it is sealed.</summary>
    internal bool IsOnePart => _inserts.Count == 0;

    internal ReadOnlyMemory<byte> Bytes => _tail.Count > 0 ? _tail : _copied.WrittenMemory;

    /// <summary>How many parts it has once it is sealed, if not one. Some are empty.</summary>
    internal int Parts => (2 * _inserts.Count) + (_inserts[^1].At < CopiedBytes ? 1 : 0);

    /// <summary>The bytes for one write: a part, and those behind it that fit into <see cref="GatheredBytes"/> with it.</summary>
    /// <param name="part">Not a deferred message. Afterwards the first that is left.</param>
    /// <param name="buffers">To copy several parts together in.</param>
    /// <param name="buffer">The one that it took, if any.</param>
    internal ReadOnlyMemory<byte> Gather(ref int part, PartBuffers buffers, out ArrayBufferWriter<byte>? buffer)
    {
        buffer = null;
        var bytes = BytesOf(part++);
        for (; !bytes.IsEmpty && part < Parts && DeferredOf(part) is null && BytesOf(part) is var next && next.Length <= GatheredBytes - bytes.Length; part++)
        {
            if (next.IsEmpty)
                continue;
            if (buffer is null)
            {
                buffer = buffers.Get();
                bytes.CopyTo(buffer.GetMemory(GatheredBytes));
                buffer.Advance(bytes.Length);
            }
            buffer.Write(next.Span);
            bytes = buffer.WrittenMemory;
        }
        return bytes;
    }

    internal object? DeferredOf(int part) => int.IsOddInteger(part) ? _inserts[part / 2].Deferred : null;

    /// <summary>Gives the arrays of the shared frames that it keeps, each time the next.</summary>
    internal byte[]? NextUncounted()
    {
        while (_counted < _inserts.Count)
        {
            if (_inserts[_counted++].Frames.Array is { } array)
                return array;
        }
        return null;
    }

    internal void CopyMessage(Opcode opcode, ReadOnlySpan<byte> payload)
    {
        EndTail();
        _copied.Advance(FrameHeader.Frame(_copied.GetSpan(FrameHeader.MaxBytes + payload.Length), opcode, payload));
    }

    internal void CopyFrames(ReadOnlySpan<byte> frames)
    {
        EndTail();
        _copied.Write(frames);
    }

    /// <param name="frames">Nobody writes to them any more.</param>
    internal void Share(ArraySegment<byte> frames)
    {
        if (frames.Array is { } array && array == _tail.Array && frames.Offset == _tail.Offset + _tail.Count)
            frames = new(array, _tail.Offset, _tail.Count + frames.Count);
        else
            EndTail();
        _tail = frames;
        // Nothing can go on from the end of an array, and a large change is to count at once.
        if (frames.Offset + frames.Count == frames.Array?.Length)
            EndTail();
    }

    internal void Defer(object message)
    {
        EndTail();
        _inserts.Add(new(CopiedBytes, default, message));
    }

    /// <summary>Makes it ready to be written, until more is added.</summary>
    internal void Seal()
    {
        if (CopiedBytes > 0 || _inserts.Count > 0)
            EndTail();
    }

    internal void Clear()
    {
        _tail = default;
        _inserts.Clear();
        if (_inserts.Capacity > KeptInserts)
            _inserts.Capacity = 0;
        WaitingBytes = DeferredBytes = _counted = 0;
        if (_copied.Capacity > KeptBytes)
            _copied = new(FirstBytes);
        else
            _copied.ResetWrittenCount();
    }

    /// <summary>Runs of copied bytes and inserts take turns.</summary>
    private ReadOnlyMemory<byte> BytesOf(int part)
    {
        var insert = part / 2;
        if (int.IsOddInteger(part))
            return _inserts[insert].Frames;
        return _copied.WrittenMemory[(insert > 0 ? _inserts[insert - 1].At : 0)..(insert < _inserts.Count ? _inserts[insert].At : CopiedBytes)];
    }

    private void EndTail()
    {
        if (_tail.Count == 0)
            return;
        if (_tail.Count < (_counted > 0 ? SharedInBacklogFrom : SharedFrom))
            _copied.Write(_tail);
        else
            _inserts.Add(new(CopiedBytes, _tail, null));
        _tail = default;
    }

    /// <summary>Shared frames or a deferred message, behind so many copied bytes.</summary>
    private readonly record struct Insert(int At, ArraySegment<byte> Frames, object? Deferred);
}
