using System.Buffers;
using AdvoCache.Host.Frames;

namespace AdvoCache.Host.Connections;

/// <summary>
/// What leaves an outbox together, in order: bytes that were copied here, frames that other batches refer to as well, and deferred messages (docs/adr/0100).
/// It is filled, sealed, written and cleared, by one thread at a time. Invariant: of shared frames, fewer than <see cref="SharedFrom"/> bytes in a row are ever copied here.
/// </summary>
internal sealed class OutboxBatch(ArrayPool<byte> blocks)
{
    /// <summary>Shared frames of so many bytes in a row stay where they are.</summary>
    internal const int SharedFrom = 8 * 1024;

    /// <summary>So many, once the arrays that this keeps from becoming garbage are counted.</summary>
    private const int SharedInBacklogFrom = 256;

    /// <summary>To copy so much costs less than another write.</summary>
    private const int GatheredBytes = 64 * 1024;
    private const int KeptParts = 256;

    /// <summary>Behind them comes the run that is being copied, and behind that the tail.</summary>
    private readonly List<Part> _parts = [];
    private readonly CopyBuffer _copied = new(blocks);

    /// <summary>The shared frames that came last. The next ones may go on where these end.</summary>
    private ArraySegment<byte> _tail;
    private int _counted;

    internal int CopiedBytes { get; private set; }

    /// <summary>What it counts for among its outbox's waiting and deferred bytes until it is written.</summary>
    internal long WaitingBytes { get; set; }
    internal long DeferredBytes { get; set; }

    internal bool IsEmpty => _tail.Count == 0 && CopiedBytes == 0 && _parts.Count == 0;

    /// <summary>Whether <see cref="Bytes"/> is all of it, once it is sealed.</summary>
    internal bool IsOnePart => _parts.Count == 0;

    internal ReadOnlyMemory<byte> Bytes => _tail.Count > 0 ? _tail : _copied.Run;

    /// <summary>How many parts it has once it is sealed, if not one.</summary>
    internal int Parts => _parts.Count;

    /// <summary>The bytes for one write: a part, and those behind it that fit into <see cref="GatheredBytes"/> with it.</summary>
    /// <param name="part">Not a deferred message. Afterwards the first that is left.</param>
    /// <param name="buffers">To copy several parts together in.</param>
    /// <param name="buffer">The one that it took, if any.</param>
    internal ReadOnlyMemory<byte> Gather(ref int part, PartBuffers buffers, out ArrayBufferWriter<byte>? buffer)
    {
        buffer = null;
        ReadOnlyMemory<byte> bytes = _parts[part++].Bytes;
        for (; part < Parts && _parts[part] is { Deferred: null, Bytes: var next } && next.Count <= GatheredBytes - bytes.Length; part++)
        {
            if (buffer is null)
            {
                buffer = buffers.Get();
                bytes.CopyTo(buffer.GetMemory(GatheredBytes));
                buffer.Advance(bytes.Length);
            }
            buffer.Write(next);
            bytes = buffer.WrittenMemory;
        }
        return bytes;
    }

    internal object? DeferredOf(int part) => _parts[part].Deferred;

    /// <summary>Gives the arrays of the shared frames that it keeps, each time the next.</summary>
    internal byte[]? NextUncounted()
    {
        while (_counted < _parts.Count)
        {
            if (_parts[_counted++] is { IsShared: true } part)
                return part.Bytes.Array;
        }
        return null;
    }

    internal void CopyMessage(Opcode opcode, ReadOnlySpan<byte> payload)
    {
        EndTail();
        Span<byte> header = stackalloc byte[FrameHeader.MaxBytes];
        Copy(header[..FrameHeader.Format(header, opcode, payload.Length)]);
        Copy(payload);
    }

    internal void CopyFrames(ReadOnlySpan<byte> frames)
    {
        EndTail();
        Copy(frames);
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
        Add(new(Deferred: message));
    }

    /// <summary>Makes it ready to be written, until more is added.</summary>
    internal void Seal()
    {
        if (CopiedBytes > 0 || _parts.Count > 0)
            EndTail();
        if (_parts.Count > 0)
            EndRun();
    }

    /// <summary>When all of it is written. Not after a failure: the stream may hold a block still.</summary>
    internal void Clear()
    {
        _tail = default;
        _parts.Clear();
        if (_parts.Capacity > KeptParts)
            _parts.Capacity = 0;
        WaitingBytes = DeferredBytes = CopiedBytes = _counted = 0;
        _copied.Clear();
    }

    private void Copy(ReadOnlySpan<byte> bytes)
    {
        CopiedBytes += bytes.Length;
        while (bytes.Length > _copied.Room)
        {
            if (_copied.IsInBlock)
            {
                var fitting = _copied.Room;
                _copied.Write(bytes[..fitting]);
                bytes = bytes[fitting..];
                EndRun();
            }
            _copied.Grow();
        }
        _copied.Write(bytes);
    }

    private void EndRun()
    {
        if (_copied.TakeRun() is { Count: > 0 } run)
            _parts.Add(new(run));
    }

    private void Add(Part part)
    {
        EndRun();
        _parts.Add(part);
    }

    private void EndTail()
    {
        if (_tail.Count == 0)
            return;
        if (_tail.Count < (_counted > 0 ? SharedInBacklogFrom : SharedFrom))
            Copy(_tail);
        else
            Add(new(_tail, IsShared: true));
        _tail = default;
    }

    private readonly record struct Part(ArraySegment<byte> Bytes = default, bool IsShared = false, object? Deferred = null);
}
