using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Linking;

/// <summary>Whom a leader asks for its term, and which answers confirm a read (docs/adr/0072). The tests play the followers.</summary>
public sealed class TermPollTests : IDisposable
{
    private const long Term = 4;

    private readonly TermPoll _poll = new(Term, isMajorityWith: static name => name is "n2" or "n3");
    private readonly List<LinkSocket> _links = [];

    public void Dispose() => _links.ForEach(static link => link.Dispose());

    [Fact]
    public async Task An_answer_confirms_no_read_that_began_after_its_question()
    {
        var (served, follower) = await LinkAsync("n2");
        var first = Ask();
        await TakeQuestionAsync(follower);
        var second = Ask();

        Assert.True(_poll.TryHear(served, Term));

        Assert.Equal((true, false), (first.IsCompletedSuccessfully, second.IsCompleted));
    }

    [Theory]
    [InlineData(Term - 1)]
    [InlineData(Term + 1)]
    public async Task A_follower_in_another_term_confirms_nothing(long term)
    {
        var (served, _) = await LinkAsync("n2");
        var read = Ask();

        Assert.True(_poll.TryHear(served, term));

        Assert.False(read.IsCompleted);
        Assert.False(_poll.TryHear(served, Term));
    }

    [Fact]
    public async Task Who_is_no_majority_with_the_leader_is_not_asked_nor_who_has_left()
    {
        await LinkAsync("n4");
        _poll.Remove((await LinkAsync("n2")).Served);

        Assert.False(_poll.TryAsk(new(others: 2, needed: 1)));
    }

    [Fact]
    public async Task A_follower_that_does_not_answer_is_passed_over()
    {
        await LinkAsync("n2");
        _ = Ask();
        var (served, _) = await LinkAsync("n3");

        for (var i = 0; i < 2 * TermPoll.MaxUnanswered; i++)
        {
            var read = Ask();
            Assert.True(_poll.TryHear(served, Term));
            Assert.True(read.IsCompletedSuccessfully);
        }
    }

    [Fact]
    public async Task Questions_do_not_pile_up()
    {
        await LinkAsync("n2");
        for (var i = 0; i < TermPoll.MaxUnanswered; i++)
            _ = Ask();

        Assert.False(_poll.TryAsk(new(others: 2, needed: 1)));
    }

    private static async Task TakeQuestionAsync(LinkSocket follower)
    {
        using var limit = new CancellationTokenSource(Eventually.DefaultTimeout);
        var question = await follower.ReceiveAsync(limit.Token);
        Assert.Equal(LinkMessage.AskTerm, (LinkMessage)question.Span[0]);
    }

    private Task Ask()
    {
        var round = new ReadRound(others: 2, needed: 1);
        Assert.True(_poll.TryAsk(round));
        return round.Done;
    }

    private async Task<(LinkSocket Served, LinkSocket Follower)> LinkAsync(string name)
    {
        var (served, follower) = await LinkPair.OpenAsync();
        _links.AddRange([served, follower]);
        _poll.Add(served, name);
        return (served, follower);
    }
}
