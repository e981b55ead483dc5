using System.Buffers;
using System.Runtime.CompilerServices;
using AdvoCache.Core;
using AdvoCache.Log;
using AdvoCache.Wire;

namespace AdvoCache.Host.Connections;

/// <summary>Reads of one connection that came together and share one confirmation. Keys are copied to one run of bytes.</summary>
internal sealed class ReadBatch
{
    internal const int MaxReads = 256;

    private const int KeptBytes = 64 * 1024;

    private ArrayBufferWriter<byte> _texts = new();
    private readonly List<QueuedRead> _items = [];
    private bool _hasStale;
    private bool _hasDump;

    internal int Count => _items.Count;

    internal bool IsEmpty => _items.Count == 0;

    internal bool IsFull => _items.Count >= MaxReads || Bytes >= KeptBytes;

    /// <summary>How many; null: a dump is among them.</summary>
    internal int? Gets => _hasDump ? null : _items.Count;

    /// <summary>Of their keys and ids.</summary>
    internal int Bytes => _texts.WrittenCount;

    /// <summary>What it holds on to, full or empty.</summary>
    internal int BufferBytes => _texts.Capacity + (_items.Capacity * Unsafe.SizeOf<QueuedRead>());

    /// <summary>All are gets, and none is stale: that needs no majority.</summary>
    internal bool SuitsLog => !_hasDump && !_hasStale;

    /// <summary>Whether any of them asks for more than this node's own state.</summary>
    internal bool NeedsConfirmation { get; private set; }

    /// <summary>Whether the calling thread may be long in answering it. An event loop has a confirmed pipeline only if the barrier found little load; other reads it has at any (docs/adr/0124).</summary>
    internal bool MayTakeWholeTurn => (NeedsConfirmation && Count > CacheNode.FewGets) || Thread.CurrentThread.IsThreadPoolThread;

    /// <summary>Whether the uses of its keys are noted already.</summary>
    internal bool IsTouched { get; set; }

    /// <summary>Of the values that were copied into its replies since it last waited for a write.</summary>
    internal int CopiedBytes { get; set; }

    internal QueuedRead this[int index] => _items[index];

    internal void Add(RequestAction action, Request request)
    {
        var start = _texts.WrittenCount;
        _texts.Write(request.Key.Span);
        _texts.Write(request.Id.Span);
        _items.Add(new(action, start, request.Key.Length, request.Id.Length, request.WithTtl));
        NeedsConfirmation |= !request.Stale;
        _hasStale |= request.Stale;
        _hasDump |= action == RequestAction.Dump;
    }

    internal ReadOnlySpan<byte> Key(int index) => _texts.WrittenSpan.Slice(_items[index].Start, _items[index].KeyLength);

    internal ReadOnlySpan<byte> Id(int index) => _texts.WrittenSpan.Slice(_items[index].Start + _items[index].KeyLength, _items[index].IdLength);

    /// <summary>The command that stands for them in the log. It lies in the thread's <see cref="Scratch"/>.</summary>
    internal TouchKeys ToCommand()
    {
        var keys = Scratch.Take();
        var writer = new ByteWriter(keys);
        for (var read = 0; read < Count; read++)
            writer.Bytes(Key(read));
        return new(keys.WrittenMemory);
    }

    internal void Clear()
    {
        if (_texts.Capacity > KeptBytes)
            _texts = new();
        else
            _texts.ResetWrittenCount();
        _items.Clear();
        CopiedBytes = 0;
        NeedsConfirmation = IsTouched = _hasDump = _hasStale = false;
    }

    internal readonly record struct QueuedRead(RequestAction Action, int Start, int KeyLength, int IdLength, bool WithTtl);
}
