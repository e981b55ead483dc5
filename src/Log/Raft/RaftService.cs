using System.Diagnostics;
using DotNext.Net.Cluster;

namespace AdvoCache.Log;

/// <summary>
/// Answers one other node, on a thread of its own. Entries of the leader go straight into the log; the library hears of the leader often enough to know that
/// it lives.
/// </summary>
internal sealed class RaftService(RaftNode raft, DurableLog log, string from, RaftConnection connection)
{
    /// <summary>While something takes long. A small part of the election timeout.</summary>
    private const int SayWaitEveryMs = 20;

    /// <summary>With <see cref="HearLater"/> less than the time from one heartbeat to the next, which is half of the election timeout.</summary>
    private const int HearEveryMs = 30;

    /// <summary>The library wakes the pool when it hears of the leader. So long after a message its changes are mostly committed and told (docs/adr/0062).</summary>
    private static readonly TimeSpan HearLater = TimeSpan.FromMilliseconds(3);

    private readonly ClusterMemberId _sender = RaftNode.IdOf(from);
    private readonly byte[] _answer = new byte[RaftAnswer.Bytes];

    /// <summary>Of the sender as the leader whom this node follows.</summary>
    private long _leaderTerm = RaftMessage.NoTerm;
    private long _heardAt;

    /// <summary>When the message arrived that the library is to hear of next, if there is one.</summary>
    private long? _toHearOf;

    /// <summary>Entries that came together are synced together. Answers keep the order of what was asked.</summary>
    private readonly Queue<Taken> _taken = new();

    /// <summary>With more it takes no entries: a node that applies more slowly than the leader would fill its volume (docs/adr/0105).</summary>
    internal int MaxUnappliedBytes { get; init; } = 128 * 1024 * 1024;

    private long SilentMs => Environment.TickCount64 - _heardAt;

    internal void Run()
    {
        Action wait = () => SayWait(syncing: 0);
        Func<TimeSpan> maySleep = HearIfDue;
        try
        {
            while (connection.TryRead(out var frame, wait, maySleep))
            {
                var arrivedAt = Stopwatch.GetTimestamp();
                Serve(frame.Span);
                if (!connection.HasNext)
                    AnswerTaken();
                if (SilentMs >= HearEveryMs)
                    _toHearOf ??= arrivedAt;
                HearIfDue();
            }
            if (_leaderTerm != RaftMessage.NoTerm && !connection.Closed.IsCancellationRequested)
                raft.Succession.LeaderLeft(_sender, _leaderTerm);
        }
        catch (Exception ended) when (ended is OperationCanceledException or ObjectDisposedException)
        {
            // This node stops.
        }
        catch (Exception failed)
        {
            raft.Lines.RaftServiceFailed(from, failed);
        }
        finally
        {
            connection.Dispose();
        }
    }

    private void Serve(ReadOnlySpan<byte> frame)
    {
        var message = RaftMessage.Read(frame);
        if (message.Kind is RaftRequest.Append)
        {
            _taken.Enqueue(Take(message, frame[RaftMessage.HeaderBytes..]));
            return;
        }
        AnswerTaken();
        switch (message.Kind)
        {
            case RaftRequest.Tell:
                if (message.Term == _leaderTerm && log.TryFollow(message, [], out _, out _))
                    Commit(message.Committed);
                break;
            default:
                Answer(Ask(message));
                break;
        }
    }

    /// <summary>To the leader this is a slow medium.</summary>
    private void WaitForApplier()
    {
        while (log.HasUnappliedOver(MaxUnappliedBytes))
        {
            AnswerTaken();
            var next = Math.Min(log.LastAppliedEntryIndex + 1, log.LastCommittedEntryIndex); // it may be through by now
            SayWait(syncing: next);
            WaitFor(log.WaitForApplyAsync(next, connection.Closed), next);
        }
    }

    private Taken Take(in RaftMessage message, ReadOnlySpan<byte> entries)
    {
        if (message.Term != _leaderTerm && !TryHear(message.Term, out var term))
            return new(new(RaftOutcome.Refused, term, log.LastEntryIndex), Task.CompletedTask, Committed: 0);
        if (!entries.IsEmpty)
            WaitForApplier();
        try
        {
            return log.TryFollow(message, entries, out var last, out var synced)
                ? new(new(RaftOutcome.Accepted, message.Term, last), synced, message.Committed)
                : new(Missed(RaftOutcome.Refused), Task.CompletedTask, Committed: 0);
        }
        catch (IOException)
        {
            return new(Missed(RaftOutcome.NotNow), Task.CompletedTask, Committed: 0); // no room
        }
    }

    /// <summary>Answers what was taken as soon as it is on the medium, then commits what the leader has.</summary>
    private void AnswerTaken()
    {
        var committed = 0L;
        while (_taken.TryDequeue(out var taken))
        {
            // Earlier entries need not wait for this one's sync, unless they are of an earlier term: it may be this one that commits them (Raft, 5.4.2).
            if (!taken.Synced.IsCompleted && log.TryCommitInTerm(taken.Answer.Term, Math.Min(taken.Committed, log.LastSyncedEntryIndex)))
                log.Apply();
            var isHere = IsOnMedium(taken.Synced, taken.Answer.Index);
            Answer(isHere ? taken.Answer : Missed(RaftOutcome.NotNow));
            committed = isHere ? Math.Max(committed, taken.Committed) : committed;
        }
        if (committed <= log.LastCommittedEntryIndex)
            return;
        // On one machine the leader's message has often taken the processor from the leader, who has yet to send to the other follower.
        connection.GiveWay();
        Commit(committed);
    }

    /// <summary>Waits for it. False: the medium has failed, or another leader has just replaced these entries.</summary>
    private bool IsOnMedium(Task synced, long last)
    {
        try
        {
            WaitFor(synced, last);
            return true;
        }
        catch (Exception failed) when (failed is IOException or OperationCanceledException)
        {
            return false;
        }
    }

    private void WaitFor(Task work, long entry)
    {
        while (GoesOn(work))
            SayWait(syncing: entry);
        work.GetAwaiter().GetResult();
    }

    /// <summary>Waits for it until it is time to say something.</summary>
    private static bool GoesOn(Task work) => !work.IsCompleted && Task.WaitAny([work], SayWaitEveryMs) < 0;

    private RaftAnswer Missed(RaftOutcome outcome) => new(outcome, log.Promises.Term, log.LastEntryIndex);

    /// <summary>While something takes long: keeps this node from standing for election, and the leader from taking it for dead.</summary>
    private void SayWait(long syncing)
    {
        if (SilentMs < SayWaitEveryMs)
            return;
        _heardAt = Environment.TickCount64; // also if the sender is no leader yet
        HearAgain();
        Answer(new(RaftOutcome.Wait, Term: 0, syncing));
    }

    /// <summary>Answers how long the thread may sleep before it asks again, in whole milliseconds.</summary>
    private TimeSpan HearIfDue()
    {
        if (_toHearOf is not { } arrivedAt)
            return RaftConnection.LookEvery;
        var left = HearLater - Stopwatch.GetElapsedTime(arrivedAt);
        if (left > TimeSpan.Zero)
            return TimeSpan.FromMilliseconds(Math.Ceiling(left.TotalMilliseconds));
        HearAgain();
        return RaftConnection.LookEvery;
    }

    /// <summary>Has the library know that the leader lives, if the sender is that.</summary>
    private void HearAgain()
    {
        _toHearOf = null;
        if (_leaderTerm != RaftMessage.NoTerm)
            TryHear(_leaderTerm, out _);
    }

    /// <summary>Has the library take the sender for the leader of a term, if it is; gives this node's term.</summary>
    private bool TryHear(long leaderTerm, out long term)
    {
        // Not afterwards: the library notes the moment first, and may then wait for the disk.
        _heardAt = Environment.TickCount64;
        var hearing = raft.HearAsync(_sender, leaderTerm);
        // After a silence the leader would connect anew, again and again, and each of those threads would wait here.
        while (GoesOn(hearing))
            Answer(new(RaftOutcome.Wait, Term: 0, log.LastEntryIndex + 1));
        (var follows, term) = hearing.GetAwaiter().GetResult();
        _leaderTerm = follows ? leaderTerm : RaftMessage.NoTerm;
        if (follows)
            raft.LeaderIsNear = connection.RoundTrip < RaftConnection.FarAway;
        return follows;
    }

    /// <summary>Applies on this thread what takes little.</summary>
    private void Commit(long index)
    {
        var committing = log.CommitAsync(index, CancellationToken.None);
        if (!committing.IsCompletedSuccessfully)
            committing.AsTask().GetAwaiter().GetResult();
    }

    private RaftAnswer Ask(in RaftMessage message)
    {
        try
        {
            return raft.AnswerAsync(_sender, message).GetAwaiter().GetResult();
        }
        catch (Exception failed) when (message.Kind is RaftRequest.InstallSnapshot && failed is not OperationCanceledException)
        {
            // It has not arrived yet, or not whole, which is in the log; the leader offers it again.
            return new(RaftOutcome.NotNow, log.Promises.Term, log.LastEntryIndex);
        }
    }

    private void Answer(RaftAnswer answer)
    {
        answer.Write(_answer);
        connection.Send(_answer);
    }

    /// <param name="Answer">To a message with entries, or with none as a heartbeat.</param>
    /// <param name="Synced">Completes when they are on the medium; before that the answer may not be given.</param>
    /// <param name="Committed">By the message, if it was accepted.</param>
    private readonly record struct Taken(RaftAnswer Answer, Task Synced, long Committed);
}
