using AdvoCache.Core;

namespace AdvoCache.Log;

/// <summary>
/// Copies remembered changes out of their slots, run by run. A change is copied once for all clients that are told of it at a time (docs/adr/0080, 0109).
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
        return bytes > maxBytes ? null : new([.. runs.Select(run => run.IsFull ? Shared(run, since) : SharedOpen(trail, since))], bytes);
    }

    /// <summary>To be called before the slot of its newest change is used again.</summary>
    internal void Forget(ChangeRun run) => _byNewest.Remove(run.Newest);

    internal void Clear() => _byNewest.Clear();

    private ArraySegment<Change> Shared(ChangeRun run, LogIndex since)
    {
        if (!_byNewest.TryGetValue(run.Newest, out var known) || !known.TryGetTarget(out var copy))
            _byNewest[run.Newest] = new(copy = Copy(run, LogIndex.None));
        return After(since, copy);
    }

    /// <summary>Only what somebody has missed of it is copied: most clients are the only ones of their sheet, and have missed little.</summary>
    private ArraySegment<Change> SharedOpen(Trail trail, LogIndex since)
    {
        var run = trail.OpenRun;
        if (trail.Copied is not { } known || known.Since > since || !known.Changes.TryGetTarget(out var copy))
            trail.Copied = new(since, new(copy = Copy(run, since)));
        else if (copy[^1].Index < slots[run.Newest].Index)
            known.Changes.SetTarget(copy = [.. copy, .. Copy(run, copy[^1].Index)]);
        return After(since, copy);
    }

    private static ArraySegment<Change> After(LogIndex since, Change[] copy) => new ArraySegment<Change>(copy)[Array.FindIndex(copy, change => change.Index > since)..];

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

/// <summary>The changes of an open run after an index, as far as it had come. It can lack only those that were forgotten before they were asked for.</summary>
internal sealed record OpenRunCopy(LogIndex Since, WeakReference<Change[]> Changes);
