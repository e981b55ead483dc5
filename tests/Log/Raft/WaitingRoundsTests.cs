using AdvoCache.Log;
using Microsoft.Extensions.Time.Testing;

namespace AdvoCache.Tests.Log.Raft;

/// <summary>No round waits for a reader that sleeps.</summary>
public sealed class WaitingRoundsTests
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(1);

    private readonly FakeTimeProvider _time = new();
    private readonly WaitingRounds _rounds;

    public WaitingRoundsTests()
    {
        _rounds = new(_time, Pause);
        for (var i = 0; i < 2; i++)
        {
            AddExpected();
            _rounds.Take();
        }
    }

    [Fact]
    public void A_reserve_whose_reader_does_not_watch_is_asked_at_once()
    {
        AddExpected();
        Assert.True(_rounds.AreDue());
    }

    [Fact]
    public void The_reader_watches_on_when_the_pause_ends_just_before_it_sleeps()
    {
        Assert.True(_rounds.Watch());
        AddExpected();
        Assert.False(_rounds.AreDue());

        _time.Advance(Pause);

        Assert.True(_rounds.Watch());
        Assert.True(_rounds.AreDue());
    }

    [Fact]
    public void A_round_that_nobody_else_is_about_to_confirm_does_not_wait_for_one_behind_it()
    {
        Assert.True(_rounds.Watch());
        _rounds.Add(new(others: 2, needed: 1));
        AddExpected();
        Assert.True(_rounds.AreDue());
    }

    private void AddExpected()
    {
        var round = new ReadRound(others: 2, needed: 1);
        round.Expect();
        _rounds.Add(round);
    }
}
