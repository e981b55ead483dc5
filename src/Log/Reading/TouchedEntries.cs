using System.Buffers;
using System.Runtime.InteropServices;
using AdvoCache.Core;

namespace AdvoCache.Log;

/// <summary>
/// Entries that were read and must be heated in the log: collected, and drained in front of the next commands, each once at the place of its latest touch.
/// Bounded: over the limit the oldest touches are forgotten, which costs warmth only. A touch is only appended; repeats are taken out many at a time (docs/adr/0129).
/// </summary>
internal sealed class TouchedEntries
{
    internal const int MaxEntries = 32 * 1024;

    /// <summary>To clear a dictionary wipes as many buckets as it has ever needed, about so many in the time that one removal takes.</summary>
    private const int ClearedPerRemoval = 64;

    private const int SlotsPerWord = 64;

    private readonly Lock _gate = new();
    private readonly List<TouchedEntry> _order = [];

    /// <summary>A bit for each entry that <see cref="KeepLatest"/> has met so far, and empty at other times.</summary>
    private readonly Dictionary<Word, ulong> _met = [];

    internal bool IsEmpty
    {
        get
        {
            lock (_gate)
                return _order.Count == 0;
        }
    }

    /// <summary>See <see cref="CacheNode.Touch"/>.</summary>
    internal void Add(SheetNumber sheet, params ReadOnlySpan<int> slots)
    {
        lock (_gate)
        {
            foreach (var slot in slots)
            {
                if (slot != Entry.NoSlot)
                    AddUnderLock(new(sheet, slot));
            }
        }
    }

    /// <summary>Takes the touches that another node drained.</summary>
    internal void AddEncoded(ReadOnlyMemory<byte> encoded)
    {
        var reader = new ByteReader(encoded);
        lock (_gate)
        {
            while (!reader.AtEnd)
            {
                var touched = TouchedEntry.Read(ref reader);
                if (reader.Failed)
                    return;
                AddUnderLock(touched);
            }
        }
    }

    /// <summary>Writes all touches, oldest first, and forgets them; false when there are none.</summary>
    internal bool TryDrain(IBufferWriter<byte> output)
    {
        lock (_gate)
        {
            if (_order.Count == 0)
                return false;
            KeepLatest();
            var writer = new ByteWriter(output);
            foreach (var touched in _order)
                touched.Write(ref writer);
            _order.Clear();
            return true;
        }
    }

    private void AddUnderLock(TouchedEntry touched)
    {
        if (_order.Count == 2 * MaxEntries)
            KeepLatest();
        _order.Add(touched);
    }

    /// <summary>Leaves the latest touch of each entry, and of those no more than the limit.</summary>
    private void KeepLatest()
    {
        var order = CollectionsMarshal.AsSpan(_order);
        var kept = 0;
        for (var place = order.Length - 1; place >= 0 && kept < MaxEntries; place--)
        {
            if (TryMeet(order[place]))
                order[^++kept] = order[place];
        }
        _order.RemoveRange(0, order.Length - kept);
        ForgetMet();
    }

    /// <summary>False: it was met before.</summary>
    private bool TryMeet(TouchedEntry touched)
    {
        ref var bits = ref CollectionsMarshal.GetValueRefOrAddDefault(_met, Word.Of(touched), out _);
        var bit = 1UL << (touched.Slot % SlotsPerWord);
        var isNew = (bits & bit) == 0;
        bits |= bit;
        return isNew;
    }

    private void ForgetMet()
    {
        if (_order.Count * ClearedPerRemoval < _met.Capacity)
        {
            foreach (var touched in _order)
                _met.Remove(Word.Of(touched));
        }
        else
        {
            _met.Clear();
        }
    }

    /// <summary>Neighbouring slots of a sheet, whose bits lie together.</summary>
    private readonly record struct Word(SheetNumber Sheet, int Number)
    {
        internal static Word Of(TouchedEntry touched) => new(touched.Sheet, touched.Slot / SlotsPerWord);
    }
}
