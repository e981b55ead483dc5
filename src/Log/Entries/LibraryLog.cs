using DotNext.IO;
using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace AdvoCache.Log;

/// <summary>
/// The log as the Raft library sees it. The library's own log keeps nothing: all calls go to <see cref="DurableLog"/>.
/// (A log without the library's as its base is not possible: one member of its interface is internal.)
/// </summary>
internal sealed class LibraryLog(DurableLog log, string directory)
    : WriteAheadLog(
        new() { Location = directory, MemoryManagement = MemoryManagementStrategy.SharedMemory },
        IStateMachine.CreateNoOp()),
    IPersistentState
{
    long IPersistentState.Term => log.Promises.Term;

    bool IAuditTrail.IsLogEntryLengthAlwaysPresented => true;

    long IAuditTrail.LastCommittedEntryIndex => log.LastCommittedEntryIndex;

    long IAuditTrail.LastEntryIndex => log.LastEntryIndex;

    /// <summary>Makes its files anew, in a directory that is its alone: they hold nothing, so that a damaged one need not stop a node.</summary>
    /// <exception cref="IOException">The medium refuses.</exception>
    internal static LibraryLog Create(DurableLog log, string directory)
    {
        if (Directory.Exists(directory))
            Directory.Delete(directory, recursive: true);
        try
        {
            return new(log, directory);
        }
        catch (IOException refused)
        {
            // That of a mapped file names no path.
            throw new IOException($"{directory} cannot be made: {refused.Message}", refused.HResult);
        }
    }

    bool IPersistentState.IsVotedFor(in ClusterMemberId id) => log.Promises.MayVoteFor(id);

    ValueTask<long> IPersistentState.IncrementTermAsync(ClusterMemberId member, CancellationToken token) => new(log.Promises.IncrementTermAsync(member));

    ValueTask IPersistentState.UpdateTermAsync(long term, bool resetLastVote, CancellationToken token) => new(log.Promises.UpdateTermAsync(term, resetLastVote));

    ValueTask IPersistentState.UpdateVotedForAsync(ClusterMemberId member, CancellationToken token) => new(log.Promises.UpdateVotedForAsync(member));

    Task IAuditTrail.InitializeAsync(CancellationToken token) => Task.CompletedTask; // the node did before it started Raft

    ValueTask IAuditTrail.WaitForApplyAsync(CancellationToken token) => new(log.WaitForApplyAsync(log.LastAppliedEntryIndex + 1, token));

    ValueTask IAuditTrail.WaitForApplyAsync(long index, CancellationToken token) => new(log.WaitForApplyAsync(index, token));

    ValueTask<long> IAuditTrail.CommitAsync(long endIndex, CancellationToken token) => log.CommitAsync(endIndex, token);

    ValueTask<TResult> IAuditTrail.ReadAsync<TResult>(ILogEntryConsumer<ILogEntry, TResult> reader, long startIndex, long endIndex, CancellationToken token)
        => log.ReadAsync(reader, startIndex, endIndex, token);

    ValueTask<TResult> IAuditTrail<IRaftLogEntry>.ReadAsync<TResult>(
        ILogEntryConsumer<IRaftLogEntry, TResult> reader, long startIndex, long endIndex, CancellationToken token)
        => log.ReadAsync(reader, startIndex, endIndex, token);

    /// <summary>
    /// The first entry of a new leader's term, which is empty. It is tried until there is room, or another election: the library would stay a candidate for ever that asks nobody.
    /// </summary>
    async ValueTask<long> IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(TEntry entry, CancellationToken token)
        => await log.AppendAsync(entry.Term, await entry.ToByteArrayAsync(token: token), mayUseReserve: true, token);

    ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(TEntry entry, long startIndex, CancellationToken token)
        => entry.IsSnapshot ? log.InstallAsync(startIndex, token) : throw new NotSupportedException("A leader's entries do not come through the library.");

    ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(
        ILogEntryProducer<TEntry> entries, long startIndex, bool skipCommitted, CancellationToken token)
        => entries.RemainingCount == 0
            ? ValueTask.CompletedTask // a heartbeat; RaftService then has what came with it taken by DurableLog
            : throw new NotSupportedException("A leader's entries do not come through the library.");
}
