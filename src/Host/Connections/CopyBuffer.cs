using System.Buffers;

namespace AdvoCache.Host.Connections;

/// <summary>
/// Where an <see cref="OutboxBatch"/> copies to: a small array of its own, then blocks that it rents until it is cleared (docs/adr/0101).
/// Invariant: a run that was taken stays as it is until then.
/// </summary>
internal sealed class CopyBuffer(ArrayPool<byte> blocks)
{
    internal const int BlockBytes = 64 * 1024;

    /// <summary>The most that stays when it is cleared.</summary>
    private const int KeptBytes = 16 * 1024;

    private byte[] _own = [];
    private byte[] _array = [];
    private List<byte[]>? _rented;
    private int _start;
    private int _end;

    /// <summary>What was written since a run was last taken.</summary>
    internal ArraySegment<byte> Run => new(_array, _start, _end - _start);

    /// <summary>How many more bytes can be written to it.</summary>
    internal int Room => _array.Length - _end;

    internal bool IsInBlock => _rented is not null;

    internal void Write(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(_array.AsSpan(_end));
        _end += bytes.Length;
    }

    internal ArraySegment<byte> TakeRun()
    {
        var run = Run;
        _start = _end;
        return run;
    }

    /// <summary>Moves the run to a larger array or the next block. Take it first if it <see cref="IsInBlock"/>.</summary>
    internal void Grow()
    {
        var run = Run;
        if (_own.Length < KeptBytes)
            _array = _own = new byte[Math.Max(KeptBytes / 4, 2 * _own.Length)];
        else
            (_rented ??= []).Add(_array = blocks.Rent(BlockBytes));
        run.CopyTo(_array);
        (_start, _end) = (0, run.Count);
    }

    /// <summary>Nobody may look at its runs again: the blocks go to other clients.</summary>
    internal void Clear()
    {
        (_start, _end) = (0, 0);
        if (_rented is null)
            return;
        foreach (var block in _rented)
            blocks.Return(block);
        (_array, _rented) = (_own, null);
    }
}
