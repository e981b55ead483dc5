using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Raft;

/// <summary>One of the two others of a leader in term 0, which a test plays over a real socket.</summary>
internal sealed class PlayedMember : IDisposable
{
    private readonly RaftConnection _connection;

    internal PlayedMember(RaftMember member, TimeProvider? time = null, bool isFar = false)
    {
        (var near, _connection) = ConnectedPair.Open();
        Session = member.TalkOver(near, isFar ? TimeSpan.Zero : TimeSpan.MaxValue, time);
    }

    /// <summary>The leader's.</summary>
    internal RaftSession Session { get; }

    /// <summary>Has the leader find that it has the same empty log.</summary>
    internal async Task FollowAsync()
    {
        var following = Ask(RaftRequest.Append);
        await TakeQuestionAsync();
        Answer();
        await following;
    }

    internal Task<RaftAnswer> Ask(RaftRequest kind) => Session.AskAsync(new(kind, Term: 0, Index: 0, IndexTerm: 0, Committed: 0));

    internal async Task TakeQuestionAsync() => Assert.Equal(RaftRequest.Append, (await NextMessageAsync()).Kind);

    internal Task<RaftMessage> NextMessageAsync()
        => Task.Run(() => _connection.TryRead(out var frame) ? RaftMessage.Read(frame.Span) : throw new EndOfStreamException()).WaitAsync(Eventually.DefaultTimeout);

    /// <summary>Takes a message; gives the last entry that it then has.</summary>
    internal long Take()
    {
        Assert.True(TryTake(out var last));
        return last;
    }

    internal bool TryTake(out long last)
    {
        last = 0;
        if (!_connection.TryRead(out var frame))
            return false;
        last = RaftMessage.Read(frame.Span).Index;
        var entries = frame.Span[RaftMessage.HeaderBytes..];
        while (RaftMessage.TryTakeEntry(ref entries, out _, out _))
            last++;
        return true;
    }

    internal void Answer(long last = 0, RaftOutcome outcome = RaftOutcome.Accepted)
    {
        Span<byte> answer = stackalloc byte[RaftAnswer.Bytes];
        new RaftAnswer(outcome, Term: 0, last).Write(answer);
        _connection.Send(answer);
    }

    /// <summary>Asserts that nothing was sent to it, by a message that would come behind that. Afterwards the leader has heard all its answers, and its reader has gone to sleep once.</summary>
    internal async Task AssertNotAskedAsync()
    {
        var mark = Ask(RaftRequest.Vote);
        Assert.Equal(RaftRequest.Vote, (await NextMessageAsync()).Kind);
        Answer();
        await mark;
        Session.MaySleep();
    }

    /// <summary>Closes its own end; the leader has to notice.</summary>
    internal void Leave() => _connection.Dispose();

    public void Dispose()
    {
        Session.Dispose();
        Leave();
    }
}
