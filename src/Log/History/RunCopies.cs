using AdvoCache.Core;

namespace AdvoCache.Log;

/// <summary>
/// Copies remembered changes out of their slots, run by run. A full run is copied once for all clients that are told of it at a time (docs/adr/0080).
/// To be used under the store's gate.
/// </summary>
internal sealed class RunCopies(SlotPool slots, ByteBlocks blocks)
{
    private readonly Dictionary<int, WeakReference<Change[]>> _byNewest = [];

    /// <summary>Those after an index, which the trail must have all of; null if they are more than so many bytes as messages.</summary>
    internal MissedChanges? Collect(Trail trail, LogIndex since, long maxBytes)
    {
        var runs = trail.Runs.Append(trail.OpenRun).Where(run => run.Bytes > 0 && slots[run.Newest].Index > since).ToList();
        var bytes = runs.Take(1).SelectMany(run => NewestFirst(run, since)).Sum(at => slots[at].MessageBytes) + runs.Skip(1).Sum(static run => run.Bytes);
        return bytes > maxBytes ? null : new([.. runs.Select(run => run.IsFull ? Shared(run, since) : Copy(run, since))], bytes);
    }

    /// <summary>To be called before the slot of its newest change is used again.</summary>
    internal void Forget(ChangeRun run) => _byNewest.Remove(run.Newest);

    internal void Clear() => _byNewest.Clear();

    private ArraySegment<Change> Shared(ChangeRun run, LogIndex since)
    {
        if (!_byNewest.TryGetValue(run.Newest, out var known) || !known.TryGetTarget(out var copy))
            _byNewest[run.Newest] = new(copy = Copy(run, LogIndex.None));
        return new ArraySegment<Change>(copy)[Array.FindIndex(copy, change => change.Index > since)..];
    }

    private Change[] Copy(ChangeRun run, LogIndex since) => [.. NewestFirst(run, since).Reverse().Select(ChangeAt)];

    private IEnumerable<int> NewestFirst(ChangeRun run, LogIndex since)
    {
        for (var at = run.Newest; at != SlotPool.None && slots[at].Index > since && (at == run.Newest || !slots[at].EndsRun); at = slots[at].OlderOfSheet)
            yield return at;
    }

    private Change ChangeAt(int at)
    {
        ref readonly var slot = ref slots[at];
        var key = blocks.Read(slot.Block, slot.Offset, slot.KeyLength);
        return new(slot.Kind, slot.Index, slot.ValueLength < 0
            ? KeyAndValue.Of(key.ToArray())
            : KeyAndValue.Of(key, blocks.Read(slot.Block, slot.Offset + slot.KeyLength, slot.ValueLength)));
    }
}
