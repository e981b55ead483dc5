using AdvoCache.Core;
using Microsoft.Extensions.Logging;

namespace AdvoCache.Log;

/// <summary>
/// The last few comparisons of the nodes' digests, as the log tells them to the applier. A node whose digest differs from two others that
/// agree is the odd one and stops. Invariant: only what this process took after it had joined is reported and judged; what a log
/// replayed at start says may come from another build, or from a state that was since replaced.
/// </summary>
internal sealed class DigestComparisons(string self, ILogger logger)
{
    /// <summary>Later reports than that change nothing.</summary>
    internal const int MaxKept = 16;

    private readonly Queue<DigestComparison> _kept = new();
    private long _lastEntry;
    private SheetNumber _endOfRound;

    /// <summary>Where a node that went astray leaves its mark; none in tests.</summary>
    internal string? DataDirectory { get; init; }

    /// <summary>Where the next slice begins.</summary>
    internal SheetNumber Next { get; private set; }

    /// <summary>The entry of the last comparison in which all who took part had the same digest.</summary>
    internal long LastAgreed { get; private set; }

    /// <summary>The entry of the last comparison in which digests differed.</summary>
    internal long LastDiffering { get; private set; }

    /// <summary>An entry ordered a comparison. True: it is one of this process's time in the cluster, and this node is to report its digest.</summary>
    internal bool TryBegin(long entry, LogIndex index, SheetNumber next, SheetNumber newest, bool isLive)
    {
        Advance(next, newest);
        // Two leaders' orders can meet in an entry, which names one comparison only: the first, on every node.
        var isFirst = entry > _lastEntry;
        _lastEntry = entry;
        if (!isLive || !isFirst)
            return false;
        foreach (var earlier in _kept)
            Tell(earlier);
        if (_kept.Count == MaxKept)
            _kept.Dequeue();
        _kept.Enqueue(new(self, entry, index));
        return true;
    }

    /// <summary>A node told what it took. So does this one, through the log: when it stops, the others know why.</summary>
    /// <exception cref="DivergedException">This node is the odd one.</exception>
    internal void Reported(DigestReport told, IReadOnlyList<JoinedNode> nodes)
    {
        if (told.Form != StateSlice.Form || _kept.FirstOrDefault(kept => kept.Entry == told.Comparison) is not { } comparison)
            return;
        comparison.Report(told.Node, told.Digest);
        if (!comparison.CanBeJudged)
            return;
        if (comparison.IsOddHere)
            Stop(comparison);
        if (comparison.HasAll(nodes))
            Tell(comparison);
    }

    /// <summary>The state was replaced: what was taken of the former one proves nothing any more.</summary>
    internal void Forget() => _kept.Clear();

    /// <summary>
    /// A slice ended before <paramref name="next"/>. A round ends with the sheet that was the <paramref name="newest"/> at its start: new ones may come faster than
    /// slices, and the old ones would never have their turn again.
    /// </summary>
    private void Advance(SheetNumber next, SheetNumber newest)
    {
        if (Next == default)
            _endOfRound = newest;
        Next = next.Value > _endOfRound.Value ? default : next;
    }

    /// <summary>Says what came of a comparison: when all have reported, or when the next one begins. A difference is told once, also if a late report brings it.</summary>
    private void Tell(DigestComparison comparison)
    {
        if (comparison.IsTold || !comparison.CanBeJudged)
            return;
        if (comparison.IsEqual)
        {
            LastAgreed = Math.Max(LastAgreed, comparison.Entry);
            return;
        }
        comparison.IsTold = true;
        LastDiffering = Math.Max(LastDiffering, comparison.Entry);
        if (comparison.OddElsewhere is { } odd)
            logger.OtherNodeDiverged(odd, comparison.Entry, comparison.Index.Value, comparison.ToString());
        else
            logger.StatesDiffer(comparison.Entry, comparison.Index.Value, comparison.ToString());
    }

    private void Stop(DigestComparison comparison)
    {
        var diverged = DivergedException.Since(self, comparison);
        if (DataDirectory is not null)
            DivergedMark.Leave(DataDirectory, diverged.Message, logger);
        throw diverged;
    }
}
