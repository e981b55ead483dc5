using System.Buffers;
using AdvoCache.Wire;

namespace AdvoCache.Host.Connections;

/// <summary>Reads of one connection that came together and share one confirmation. Keys are copied to one run of bytes.</summary>
internal sealed class ReadBatch
{
    internal const int MaxReads = 256;

    private const int FewReads = 4;
    private const int FirstBytes = 1024;
    private const int KeptBytes = 64 * 1024;

    private ArrayBufferWriter<byte> _texts = new(FirstBytes);
    private readonly List<QueuedRead> _items = [];

    internal int Count => _items.Count;

    internal bool IsEmpty => _items.Count == 0;

    internal bool IsFull => _items.Count >= MaxReads;

    /// <summary>A few gets, and no dump.</summary>
    internal bool IsShort => _items.Count <= FewReads && _items.TrueForAll(static read => read.Action == RequestAction.Get);

    /// <summary>Whether any of them asks for more than this node's own state, and has no confirmation yet.</summary>
    internal bool NeedsConfirmation { get; private set; }

    /// <summary>Whether the uses of its keys are noted already.</summary>
    internal bool IsTouched { get; set; }

    internal QueuedRead this[int index] => _items[index];

    internal void Add(RequestAction action, Request request, bool isConfirmed)
    {
        var start = _texts.WrittenCount;
        _texts.Write(request.Key.Span);
        _texts.Write(request.Id.Span);
        _items.Add(new(action, start, request.Key.Length, request.Id.Length, request.WithTtl));
        NeedsConfirmation |= !request.Stale && !isConfirmed;
    }

    internal ReadOnlySpan<byte> Key(int index) => _texts.WrittenSpan.Slice(_items[index].Start, _items[index].KeyLength);

    internal ReadOnlySpan<byte> Id(int index) => _texts.WrittenSpan.Slice(_items[index].Start + _items[index].KeyLength, _items[index].IdLength);

    internal void Clear()
    {
        if (_texts.Capacity > KeptBytes)
            _texts = new(FirstBytes);
        else
            _texts.ResetWrittenCount();
        _items.Clear();
        NeedsConfirmation = IsTouched = false;
    }

    internal readonly record struct QueuedRead(RequestAction Action, int Start, int KeyLength, int IdLength, bool WithTtl);
}
