using AdvoCache.Log;

namespace AdvoCache.Tests.Log.Raft;

/// <summary>One of the two others of a leader with an empty log in term 0, which a test plays over a real socket.</summary>
internal sealed class PlayedMember : IDisposable
{
    private readonly RaftConnection _connection;

    private PlayedMember(OneOfThree leader, RaftMember member, TimeProvider time, bool isFar)
    {
        (var near, _connection) = ConnectedPair.Open();
        member.Session = Session = new(leader.Raft, leader.Log, member, near, isFar ? TimeSpan.Zero : TimeSpan.MaxValue, time);
    }

    /// <summary>The leader's.</summary>
    internal RaftSession Session { get; }

    internal static async Task<PlayedMember> FollowAsync(OneOfThree leader, int number, TimeProvider time, bool isFar = false)
    {
        var played = new PlayedMember(leader, leader.Raft.Others[number], time, isFar);
        var following = played.Ask(RaftRequest.Append);
        await played.TakeQuestionAsync();
        played.Answer();
        await following;
        return played;
    }

    internal Task<RaftAnswer> Ask(RaftRequest kind) => Session.AskAsync(new(kind, Term: 0, Index: 0, IndexTerm: 0, Committed: 0));

    internal async Task TakeQuestionAsync() => Assert.Equal(RaftRequest.Append, await TakeAsync());

    internal void Answer()
    {
        Span<byte> answer = stackalloc byte[RaftAnswer.Bytes];
        new RaftAnswer(RaftOutcome.Accepted, Term: 0, Index: 0).Write(answer);
        _connection.Send(answer);
    }

    /// <summary>Asserts that nothing was sent to it, by a message that would come behind that. Afterwards the leader has heard all its answers, and its reader has gone to sleep once.</summary>
    internal async Task AssertNotAskedAsync()
    {
        var mark = Ask(RaftRequest.Vote);
        Assert.Equal(RaftRequest.Vote, await TakeAsync());
        Answer();
        await mark;
        Session.MaySleep();
    }

    public void Dispose() => _connection.Dispose();

    private Task<RaftRequest> TakeAsync()
        => Task.Run(() => _connection.TryRead(out var frame) ? RaftMessage.Read(frame.Span).Kind : throw new EndOfStreamException()).WaitAsync(Support.Eventually.DefaultTimeout);
}
