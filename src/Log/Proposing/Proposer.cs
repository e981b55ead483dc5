using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using AdvoCache.Core;
using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.Extensions.Logging;

namespace AdvoCache.Log;

/// <summary>
/// Turns what the cluster's clients ask for into log entries, on the leader, for one term. While an entry is on its way the next
/// one fills up, so batches grow by themselves with the load. Invariant: parcels of one node enter the log in the order of its queue.
/// </summary>
internal sealed class Proposer(
    DurableLog log, Replication replication, long term, SubmissionQueue submissions, TouchedEntries touched, ClusterClock clock,
    MemoryLimit memory, Func<NodeRun> run, ILogger logger)
{
    /// <summary>Entries on their way at once. Nearby there is mostly one; what waits beyond these is still known not to have happened when its time is over.</summary>
    internal const int MaxEntriesInFlight = 4;
    internal const int MaxCommandsPerEntry = 512;

    /// <summary>An entry takes no more parcels when it has so much, or half as much in many commands: long values take less time for each byte (docs/adr/0123).</summary>
    internal const int MaxEntryBytes = 2 * Parcel.MaxBytes;

    /// <summary>The followers' bytes for each of this node's while both wait: there are two of them.</summary>
    private const int FollowersWeight = 2;

    private readonly ConcurrentQueue<ReceivedParcel> _received = new();
    private readonly ArrayBufferWriter<byte> _touches = new();

    /// <summary>Of the latest entries, by the remainders of their indexes.</summary>
    private readonly long[] _appendedAt = new long[2 * MaxEntriesInFlight];

    /// <summary>What the followers' parcels may take before this node's next one; below zero they are ahead.</summary>
    private int _owedBytes;
    private static readonly Unawaited Nobody = new();

    /// <summary>Takes a parcel that came over a node link; <see cref="Wake"/> is to follow.</summary>
    internal void Receive(ReceivedParcel parcel) => _received.Enqueue(parcel);

    /// <summary>Sees to it that what was received is proposed: on this thread if no entry is on its way, so hold no lock.</summary>
    /// <param name="bytes">Of what was received last.</param>
    internal void Wake(int bytes) => submissions.Work.Raise(bytes > SubmissionQueue.MaxBytesHere ? GoOn.OnPool : GoOn.Here);

    /// <summary>Appends the entry that opens this term, waits until it is committed, and has the followers told.</summary>
    /// <param name="startsOver">The id of a cluster that an operator starts over, which gets another one; otherwise none.</param>
    /// <param name="token">Ends the wait.</param>
    internal async Task BeginTermAsync(ClusterId startsOver, CancellationToken token)
    {
        var entry = new ArrayBufferWriter<byte>();
        // It moves no time: entries that this node has yet to apply may set its clock back.
        EntryCodec.Begin(entry, default);
        AddCommand<BeginTerm>(entry, default);
        AddCommand(entry, new NameCluster(new(DrawnId.Next()), startsOver));
        var index = await AppendAsync(entry, token);
        Push(awaited: index);
        await log.WaitForApplyAsync(index, token);
        Applied(index);
    }

    internal async Task RunAsync(CancellationToken token)
    {
        var entry = new ArrayBufferWriter<byte>(Parcel.KeptBytes);
        log.Applied += Applied;
        try
        {
            while (true)
            {
                await submissions.Work.WaitAsync(token);
                await FewInFlightAsync(token);
                if (!TryFill(entry, out var isForOthers, out var isFull))
                    continue;
                if (isFull)
                    submissions.Work.Raise(); // there may be more
                var index = await AppendAsync(entry, token);
                if (entry.Capacity > Parcel.KeptBytes)
                    entry = new(Parcel.KeptBytes);
                else
                    entry.ResetWrittenCount();
                if (!isFull)
                    Hold(index);
                Push(awaited: isForOthers ? index : 0);
            }
        }
        finally
        {
            log.Applied -= Applied;
            submissions.Work.Release(long.MaxValue);
        }
    }

    private async ValueTask FewInFlightAsync(CancellationToken token)
    {
        var oldest = log.LastEntryIndex + 1 - MaxEntriesInFlight;
        if (log.LastAppliedEntryIndex >= oldest)
            return;
        await log.WaitForApplyAsync(oldest, token);
        await Task.Yield(); // off the thread that applies
    }

    /// <summary>Nothing comes before it while the medium does not take it.</summary>
    private ValueTask<long> AppendAsync(ArrayBufferWriter<byte> entry, CancellationToken token)
    {
        EntryCodec.End(MemoryMarshal.AsMemory(entry.WrittenMemory).Span);
        _appendedAt[(log.LastEntryIndex + 1) % _appendedAt.Length] = LogMeter.Commits.Begin();
        return log.AppendAsync(term, entry.WrittenMemory, mayUseReserve: false, token);
    }

    /// <summary>What comes while an entry is on its way goes together into the next, unless the way is long.</summary>
    private void Hold(long index)
    {
        if (!replication.IsNear)
            return;
        submissions.Work.Hold(index);
        // It may have been faster than this.
        if (log.LastCommittedEntryIndex >= index)
            submissions.Work.Release(index);
    }

    private void Push(long awaited)
    {
        try
        {
            replication.Push(term, awaited);
        }
        catch (ObjectDisposedException ended)
        {
            // Whether the entry survives is told by the next term's first entry; its submissions wait for that.
            logger.BatchNotReplicated(ended.Message);
        }
        catch (Exception failure)
        {
            logger.Unexpected(failure, "replication");
        }
    }

    private void Applied(long index)
    {
        LogMeter.Commits.Took(Interlocked.Exchange(ref _appendedAt[index % _appendedAt.Length], 0));
        replication.Tell(term);
    }

    /// <summary>Fills an entry with what waits; false: nothing does. <paramref name="isForOthers"/>: other nodes wait for some of it.</summary>
    private bool TryFill(ArrayBufferWriter<byte> entry, out bool isForOthers, out bool isFull)
    {
        isForOthers = isFull = false;
        if (_received.IsEmpty && submissions.Pending == 0)
            return false;
        EntryCodec.Begin(entry, clock.Now);
        _touches.ResetWrittenCount();
        if (touched.TryDrain(_touches))
            AddCommand(entry, new Touch(_touches.WrittenMemory));
        var commands = 0;
        while (!IsFull(entry, commands) && TryAddNext(entry, ref commands, ref isForOthers))
        {
            // Until it is full, or nothing waits.
        }
        isFull = IsFull(entry, commands);
        if (commands == 0 && _touches.WrittenCount == 0)
        {
            entry.ResetWrittenCount();
            return false;
        }
        for (var orders = memory.OrdersFor(entry.WrittenCount, commands); orders > 0; orders--)
            AddCommand(entry, memory.Order);
        return true;
    }

    private static bool IsFull(ArrayBufferWriter<byte> entry, int commands)
        => commands >= MaxCommandsPerEntry || entry.WrittenCount >= (commands < MaxCommandsPerEntry / 2 ? MaxEntryBytes : MaxEntryBytes / 2);

    /// <summary>
    /// Adds the next parcel. This node's and those of the others come in turn, also from entry to entry: either can fill one entry after the other, and the clients of the
    /// others would wait for ever. Turns go by bytes, up to a full parcel's, since this node's parcels fill while they wait and a follower's stay small (docs/adr/0096).
    /// </summary>
    private bool TryAddNext(ArrayBufferWriter<byte> entry, ref int commands, ref bool isForOthers)
    {
        var isOwnTurn = _owedBytes <= 0;
        if (isOwnTurn && TryAddOwn(entry, ref commands))
            return true;
        if (!_received.TryDequeue(out var parcel))
            return !isOwnTurn && TryAddOwn(entry, ref commands);
        _owedBytes = Math.Max(_owedBytes, 0) - Math.Min(parcel.Length, Parcel.MaxBytes); // a turn that was not taken is not saved up
        parcel.MoveTo(entry);
        commands += parcel.Commands;
        return isForOthers = true;
    }

    private bool TryAddOwn(ArrayBufferWriter<byte> entry, ref int commands)
    {
        if (submissions.TakeUnsent() is not { } parcel)
            return false;
        _owedBytes = Math.Min(_owedBytes, 0) + (FollowersWeight * Math.Min(parcel.Bytes, Parcel.MaxBytes));
        parcel.WriteTo(entry);
        commands += parcel.Count;
        return true;
    }

    /// <summary>A command that nobody waits for.</summary>
    private void AddCommand<TCommand>(ArrayBufferWriter<byte> entry, in TCommand command)
        where TCommand : struct, ICommand<TCommand>
    {
        var parcel = new Parcel(run());
        parcel.Add(command, SessionId.None, Nobody, request: 0, deadlineMs: 0);
        parcel.WriteTo(entry);
    }
}
