using System.Buffers;
using System.Diagnostics;

namespace AdvoCache.Log;

/// <summary>
/// One connection to a member: questions, their answers in the same order, and, while this node leads, how far the member follows.
/// Invariant: while it follows, it has all entries of this node's log before <see cref="_next"/>, or they are on their way to it.
/// </summary>
internal sealed class RaftSession : IDisposable
{
    /// <summary>
    /// Messages with entries that wait for their answers. To a member nearby one goes out for each tick of the system's clock, 1 to 10 ms on Linux: mostly one is on its way,
    /// and what comes meanwhile goes together in the next. One far away is sent each entry at once.
    /// </summary>
    internal const int MaxInFlight = 4;

    /// <summary>A message takes no more entries when it has so much.</summary>
    internal const int MaxMessageBytes = 256 * 1024;

    /// <summary>A member whose clients wait for nothing hears of a commit at most about so much later than it could, and a reserve is asked so often to confirm reads.</summary>
    internal static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(1);

    private const int FrameBytes = 4096;

    private readonly Lock _gate = new();
    private readonly RaftNode _raft;
    private readonly DurableLog _log;
    private readonly RaftMember _member;
    private readonly RaftConnection _connection;
    private readonly TimeSpan _farAway;
    private readonly Queue<Question> _questions = new();
    private readonly WaitingRounds _rounds;
    private ArrayBufferWriter<byte> _frame = new(FrameBytes);

    /// <summary>The member follows in it.</summary>
    private long _followedTerm = RaftMessage.NoTerm;
    private long _next;
    private long _matched;
    private long _catchesUpTo;
    private long _told;
    private long _toldAt;

    /// <summary>The last entry whose commit the member's clients wait for.</summary>
    private long _awaited;

    /// <summary>The reader sleeps until the member says something.</summary>
    private bool _sleeps;
    private int _inFlight;
    private long _pushedAt;
    private long _heardAt;

    /// <summary>When the member began to say nothing but that it waits for its medium, by the clock of <see cref="HeardAt"/>; or 0.</summary>
    private long _syncsSince;
    private bool _isOver;
    private volatile bool _isNear;

    /// <param name="raft">Of this node.</param>
    /// <param name="log">Of this node.</param>
    /// <param name="member">At the other end.</param>
    /// <param name="connection">Belongs to the session from now on.</param>
    /// <param name="farAway">The shortest round trip to a member that counts as far away.</param>
    /// <param name="time">Paces the questions to a reserve.</param>
    internal RaftSession(RaftNode raft, DurableLog log, RaftMember member, RaftConnection connection, TimeSpan? farAway = null, TimeProvider? time = null)
    {
        _raft = raft;
        _log = log;
        _member = member;
        _connection = connection;
        _farAway = farAway ?? RaftConnection.FarAway;
        _rounds = new(time ?? TimeProvider.System, Pause);
        var name = "Raft to " + member.Name;
        Answers = new(this, connection, raft.Loop, failure => raft.Lines.Unexpected(failure, name));
        Answers.Start(name);
    }

    internal AnswerReader Answers { get; }

    /// <summary>When the member said something last, in milliseconds of the system's clock since its start.</summary>
    internal long HeardAt => Volatile.Read(ref _heardAt);

    internal bool IsOpen => !_connection.Closed.IsCancellationRequested;

    internal bool Has(RaftConnection connection) => _connection == connection;

    /// <summary>It follows, and its answer to an entry comes so soon that the next may wait for it.</summary>
    internal bool IsNear => _isNear && Volatile.Read(ref _followedTerm) != RaftMessage.NoTerm;

    /// <summary>There is a next entry, and it brings the news of a commit in time: nearby it waits for that itself, and elsewhere if no client of the member waits.</summary>
    private bool NewsTravelsAlong => _inFlight > 0 && (_isNear || _told >= _awaited) && _log.LastCommittedEntryIndex < _log.LastEntryIndex;

    private bool MayPush => _inFlight == 0 || (_inFlight < MaxInFlight && !(_isNear && _pushedAt == Environment.TickCount64));

    public void Dispose() => _connection.Dispose();

    /// <summary>Asks, and completes with the answer. What an append brings comes from the log, and where the member follows already, behind what was sent to it before.</summary>
    internal Task<RaftAnswer> AskAsync(in RaftMessage message)
    {
        var answer = new TaskCompletionSource<RaftAnswer>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            // With every heartbeat at least, which is often enough.
            _isNear = _connection.RoundTrip < _farAway;
            if (_isOver || !TryAsk(message, answer))
                answer.SetException(new IOException(_isOver ? "The connection has ended." : "The log has not what is to be sent."));
        }
        return answer.Task;
    }

    /// <summary>Whether the member has been saying for so long that it waits for its medium, and has not been silent for as long since.</summary>
    internal bool HasHangingDisk(TimeSpan patience)
        => IsOpen && Volatile.Read(ref _syncsSince) is > 0 and var since && HeardAt - since >= patience.TotalMilliseconds && WasHeardWithin(patience);

    /// <summary>The member needs long to get that entry: see <see cref="IsCatchingUp"/>.</summary>
    internal void LetCatchUp(long index)
    {
        lock (_gate)
            _catchesUpTo = index;
    }

    /// <summary>Whether it has yet to get that far, and has said something lately. Entries are on their way to it then, which serve as heartbeats.</summary>
    internal bool IsCatchingUp(long term, TimeSpan patience)
    {
        lock (_gate)
            return _followedTerm == term && _matched < _catchesUpTo && _inFlight > 0 && WasHeardWithin(patience);
    }

    private bool WasHeardWithin(TimeSpan patience) => Environment.TickCount64 - HeardAt < patience.TotalMilliseconds;

    /// <summary>The last entry that the member has on its medium, if it follows in that term; otherwise -1.</summary>
    internal long Matched(long term)
    {
        lock (_gate)
            return _followedTerm == term ? _matched : -1;
    }

    /// <summary>Sends the entries that the member has not got, now or with the next message. False: it does not follow.</summary>
    /// <param name="term">That this node leads in.</param>
    /// <param name="awaited">An entry for which clients of the others wait, or 0.</param>
    internal bool TryPush(long term, long awaited = 0)
    {
        lock (_gate)
        {
            _awaited = Math.Max(_awaited, awaited);
            if (_followedTerm == term && MayPush && _next <= _log.LastEntryIndex)
                TryPush(answer: null);
            return _followedTerm == term;
        }
    }

    /// <summary>Has the member confirm, by the next message, that it follows. False: it does not.</summary>
    internal bool TryConfirm(long term, ReadRound round)
    {
        lock (_gate)
        {
            if (_followedTerm != term)
                return false;
            _rounds.Add(round);
            var answersSoon = _isNear && _inFlight == 0 && _next > _log.LastEntryIndex;
            if (MayPush && _rounds.AreDue() && TryPush(answer: null) && answersSoon)
                round.Expect();
            return true;
        }
    }

    /// <summary>To be called again and again while the member's disk hangs, for the reads that wait for its answer.</summary>
    internal void StallRounds()
    {
        lock (_gate)
        {
            foreach (var round in _questions.SelectMany(static question => question.Rounds).Concat(_rounds.All))
                round.Stall();
        }
    }

    /// <summary>To be called when an entry was committed: the member is told if nothing else is about to.</summary>
    internal void Tell(long term)
    {
        lock (_gate)
        {
            if (_sleeps && !NewsTravelsAlong && _followedTerm == term && _told < _log.LastCommittedEntryIndex)
                TellNow();
        }
    }

    /// <summary>Reads of the member's clients wait for an entry: it is told now what it may commit, and the rest without a pause.</summary>
    internal void TellReaders(long term, long index)
    {
        lock (_gate)
        {
            if (_followedTerm != term || _told >= index)
                return;
            _awaited = Math.Max(_awaited, index);
            if (index < _next)
                TellNow();
        }
    }

    /// <summary>For who has taken answers and will not look again: no news waits for a pause.</summary>
    internal void TellWhatWaits()
    {
        lock (_gate)
        {
            _sleeps = true;
            if (SendWaiting())
                TellNow();
        }
    }

    /// <summary>Under the gate, as all below that says nothing else.</summary>
    private bool TryAsk(in RaftMessage message, TaskCompletionSource<RaftAnswer> answer)
    {
        if (message.Kind is RaftRequest.Append)
        {
            if (_followedTerm == message.Term)
                return TryPush(answer);
            if (!TrySend(RaftRequest.Append, message.Term, message.Index, MaxMessageBytes, out _))
                return false;
        }
        else
        {
            _frame.ResetWrittenCount();
            message.Begin(_frame);
            _connection.Send(RaftMessage.End(_frame));
        }
        _questions.Enqueue(new(message.Kind, message.Term, IsPushed: false, answer, []));
        return true;
    }

    /// <summary>Sends the next entries, or none if there are none, to a member that follows.</summary>
    private bool TryPush(TaskCompletionSource<RaftAnswer>? answer)
    {
        if (!TrySend(RaftRequest.Append, _followedTerm, _next - 1, MaxMessageBytes, out var last))
        {
            StopFollowing();
            return false;
        }
        _next = last + 1;
        _inFlight++;
        _pushedAt = Environment.TickCount64;
        // Who asks from now on needs the answer to a later message.
        _questions.Enqueue(new(RaftRequest.Append, _followedTerm, IsPushed: true, answer, _rounds.Take()));
        return true;
    }

    /// <summary>False: this node does not lead in that term any more, or its log begins later.</summary>
    private bool TrySend(RaftRequest kind, long term, long after, int maxBytes, out long last)
    {
        _frame.ResetWrittenCount();
        if (!_log.TryWriteMessage(_frame, kind, term, after, maxBytes, _raft.Replication.CompletesMajority(_member), out last, out var committed))
            return false;
        if (committed > _told)
            _toldAt = Stopwatch.GetTimestamp();
        _told = committed;
        _connection.Send(RaftMessage.End(_frame));
        // Not by its capacity: that doubles, and gets so far with usual messages.
        if (_frame.WrittenCount > 2 * MaxMessageBytes)
            _frame = new(FrameBytes);
        return true;
    }

    private void TellNow()
    {
        if (!TrySend(RaftRequest.Tell, _followedTerm, after: _next - 1, maxBytes: 0, out _))
            StopFollowing();
    }

    /// <summary>
    /// Sends the entries and questions that wait. With none, a message is sent for the news of a commit alone: at once if clients of the member wait for it or after a pause, and
    /// else once a millisecond, because it costs almost as much as an entry, and the next entry brings the news as well. True: there is news that waits for this.
    /// </summary>
    private bool SendWaiting()
    {
        if (_followedTerm == RaftMessage.NoTerm)
            return false;
        if (MayPush && (_rounds.AreDue() || _next <= _log.LastEntryIndex))
            TryPush(answer: null);
        var committed = _log.LastCommittedEntryIndex;
        if (_told >= committed || NewsTravelsAlong)
            return false;
        if (_told >= _awaited && Stopwatch.GetElapsedTime(_toldAt) < Pause)
            return true;
        TellNow();
        return false;
    }

    /// <summary>Sends what waits, and answers how long the reader may sleep before it asks again. Without the gate.</summary>
    internal TimeSpan MaySleep()
    {
        lock (_gate)
        {
            var newsWaits = SendWaiting();
            _sleeps = !newsWaits;
            return _rounds.Watch() || newsWaits ? Pause : RaftConnection.LookEvery;
        }
    }

    private void StopFollowing()
    {
        _followedTerm = RaftMessage.NoTerm;
        foreach (var round in _rounds.Take())
            round.Miss();
    }

    /// <summary>No more answers come. Without the gate.</summary>
    internal void Ended()
    {
        lock (_gate)
        {
            _isOver = true;
            StopFollowing();
        }
        foreach (var question in _questions)
            question.Fail();
    }

    /// <summary>Takes an answer, and goes on with what it allows: entries are committed and applied on this thread. Without the gate.</summary>
    internal void Heard(RaftAnswer answer)
    {
        Volatile.Write(ref _heardAt, Environment.TickCount64);
        if (answer is not { Outcome: RaftOutcome.Wait, Index: > 0 })
            Volatile.Write(ref _syncsSince, 0);
        else if (_syncsSince == 0)
            Volatile.Write(ref _syncsSince, _heardAt);
        if (answer.Outcome is RaftOutcome.Wait)
            return;
        Question question;
        bool follows;
        lock (_gate)
        {
            if (!_questions.TryDequeue(out question))
                throw new InvalidDataException("An answer that nobody asked for.");
            if (question.IsPushed)
                _inFlight--;
            _sleeps = false;
            follows = question.Kind is RaftRequest.Append && TryNote(question, answer);
        }
        // What this commits goes out with the next entries, before it is applied here: the members need not wait for that.
        var commits = follows && _raft.Replication.TryCommit(question.Term);
        try
        {
            lock (_gate)
                SendWaiting();
            question.Answer?.TrySetResult(answer);
            foreach (var round in question.Rounds)
            {
                if (follows)
                    _raft.Replication.Hear(round, _member);
                else
                    round.Miss();
            }
        }
        finally
        {
            // A loop hears and tells the other members first.
            if (commits && EventLoop.IsCurrent)
                EventLoop.Later(static log => ((DurableLog)log).Apply(), _log);
            else if (commits)
                _log.Apply();
        }
    }

    /// <summary>Notes how far the member follows; false if it does not.</summary>
    private bool TryNote(in Question question, RaftAnswer answer)
    {
        if (!answer.IsAccepted)
        {
            StopFollowing();
            return false;
        }
        if (!question.IsPushed)
        {
            // It was not known before where its log stands.
            _followedTerm = question.Term;
            _next = answer.Index + 1;
        }
        if (_followedTerm != question.Term)
            return false;
        _matched = answer.Index;
        if (answer.Index <= _log.LastEntryIndex)
            _member.Has(answer.Index);
        return true;
    }

    /// <summary>What was asked and waits for its answer.</summary>
    private readonly record struct Question(RaftRequest Kind, long Term, bool IsPushed, TaskCompletionSource<RaftAnswer>? Answer, ReadRound[] Rounds)
    {
        internal void Fail()
        {
            Answer?.TrySetException(new IOException("The connection has ended."));
            foreach (var round in Rounds)
                round.Miss();
        }
    }
}
