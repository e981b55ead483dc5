using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace AdvoCache.Log;

/// <summary>What the log's committed entries go to, one after the other.</summary>
internal interface IEntryApplier
{
    /// <summary>What stands for all entries up to its own, if there is one. May be read at any time.</summary>
    ISnapshot? Snapshot { get; }

    /// <summary>Whether the next entry may be applied by a thread that has to go on soon.</summary>
    /// <param name="payload">Valid during the call.</param>
    /// <param name="budgetBytes">It may take as long as so many bytes of small commands do. What it takes is subtracted.</param>
    bool IsShort(ReadOnlyMemory<byte> payload, ref int budgetBytes);

    /// <summary>Applies an entry.</summary>
    /// <param name="index">One more than that of the entry before.</param>
    /// <param name="term">Of the entry.</param>
    /// <param name="payload">Valid during the call.</param>
    /// <param name="here">The thread may not wait for another.</param>
    /// <returns>False, and nothing applied, if it would have to; never without <paramref name="here"/>.</returns>
    bool TryApply(long index, long term, ReadOnlyMemory<byte> payload, bool here);

    /// <summary>Takes the state of a snapshot of the leader; from then on <see cref="Snapshot"/> is that.</summary>
    /// <exception cref="IOException">It is not here yet; the leader offers it again.</exception>
    /// <exception cref="InvalidDataException">It came damaged.</exception>
    ValueTask InstallAsync(long index, CancellationToken token);

    /// <summary>Makes a snapshot that is held back for followers the <see cref="Snapshot"/>. May be called at any time.</summary>
    void ShowNewestSnapshot();

    /// <summary>Deletes older snapshots than that of this index.</summary>
    void DeleteSnapshotsBefore(long index);
}
