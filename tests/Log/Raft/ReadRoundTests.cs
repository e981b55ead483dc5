using AdvoCache.Log;

namespace AdvoCache.Tests.Log.Raft;

/// <summary>When a leader's reads are confirmed: one of two others is enough, and each that cannot answer makes it less likely.</summary>
public sealed class ReadRoundTests
{
    [Fact]
    public async Task One_answer_of_two_confirms_a_leader_of_three()
    {
        var round = new ReadRound(others: 2, needed: 1);
        round.Miss();
        Assert.False(round.Done.IsCompleted);
        round.Hear();
        await round.Done;
    }

    [Fact]
    public void Nobody_waits_for_it_beyond_their_token()
    {
        var round = new ReadRound(others: 2, needed: 1);
        using var ending = round.EndWith(new(canceled: true));
        round.Hear();
        Assert.True(round.Done.IsCanceled);
    }

    [Fact]
    public async Task It_fails_when_too_many_will_not_answer()
    {
        var round = new ReadRound(others: 2, needed: 1);
        round.Miss();
        round.Miss();
        await Assert.ThrowsAsync<RouteClosedException>(() => round.Done);
    }
}
