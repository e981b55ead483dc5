namespace AdvoCache.Log;

/// <summary>
/// How much log comes between two snapshots: more for a larger state, or it would be written over and over.
/// Invariant: in bytes that is never more than the state or <see cref="ExpansionFactor"/> times <see cref="LeastBytes"/>, however much room there seems to be: a quota does not show.
/// </summary>
/// <param name="leastBytes">Between two snapshots of a small state.</param>
internal sealed class SnapshotDistance(long leastBytes)
{
    /// <summary>With room to spare the log grows to so many times the last snapshot (Raft thesis, 5.1.2; docs/adr/0122).</summary>
    internal const int ExpansionFactor = 4;

    /// <summary>The log keeps in memory where each entry lies, so their number is bounded too.</summary>
    internal const long LeastEntries = 200_000;

    /// <summary>A large state has an entry between two snapshots for so many of its bytes.</summary>
    internal const int StateBytesPerEntry = 320;

    internal long LeastBytes => leastBytes;

    /// <summary>What the data directory may take beyond what it has.</summary>
    internal Func<long> RoomBytes { get; init; } = static () => long.MaxValue;

    /// <summary>So much log behind a snapshot, in distances: at 1 the next is due.</summary>
    /// <param name="bytes">Of that log.</param>
    /// <param name="entries">In it.</param>
    /// <param name="stateBytes">Of the snapshot's file; 0: there is none.</param>
    internal double Of(long bytes, long entries, long stateBytes)
    {
        var room = RoomBytes();
        // A longer log must not take the room of the next snapshot, in which all of that log may be new keys.
        var expandedBytes = room >= 2 * (stateBytes + bytes) ? ExpansionFactor * Math.Min(stateBytes, leastBytes) : 0;
        var bytesBetween = Math.Max(Math.Max(leastBytes, stateBytes), expandedBytes);
        var entriesBetween = Math.Max(LeastEntries, room >= 2 * stateBytes ? stateBytes / StateBytesPerEntry : 0);
        return Math.Max((double)bytes / bytesBetween, (double)entries / entriesBetween);
    }
}
