using AdvoCache.Log;
using AdvoCache.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace AdvoCache.Tests.Log.Raft;

/// <summary>Whom a leader asks to confirm reads that follow each other closely, and when it turns to the other (docs/adr/0131).</summary>
public abstract class ReserveTests(int loops) : IAsyncLifetime
{
    private readonly FakeTimeProvider _time = new();
    private OneOfThree _leader = null!;
    private PlayedMember _one = null!;
    private PlayedMember _other = null!;

    public async Task InitializeAsync()
    {
        _leader = await OneOfThree.OpenAsync(loops);
        await _leader.Raft.SetVotersAsync(_leader.Members.Table);
        _one = await FollowAsync(0);
        _other = await FollowAsync(1);
    }

    public async Task DisposeAsync()
    {
        _one.Dispose();
        _other.Dispose();
        await _leader.DisposeAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Within_a_pause_only_who_answered_first_is_asked(bool isOther)
    {
        var (quickest, reserve) = isOther ? (_other, _one) : (_one, _other);
        await RaceAsync(quickest, reserve);
        _time.Advance(RaftSession.Pause);
        await RaceAsync(quickest, reserve);

        for (var i = 0; i < 3; i++)
            await ConfirmAsync(Read(), quickest);

        await reserve.AssertNotAskedAsync();
    }

    [Fact]
    public async Task For_a_lone_read_both_are_asked_and_no_reader_looks_again()
    {
        await AskBothAsync(_one, _other);
        Assert.Equal(RaftConnection.LookEvery, _other.Session.MaySleep());
    }

    [Fact]
    public async Task When_the_quickest_is_silent_the_reserve_confirms_after_a_pause_and_takes_its_place()
    {
        await RaceAsync(_one, _other);
        var read = Read();
        await _other.AssertNotAskedAsync();
        Assert.Equal(RaftSession.Pause, _other.Session.MaySleep());
        Assert.False(read.IsCompleted);

        _time.Advance(RaftSession.Pause);
        await ConfirmAsync(read, _other);

        await ConfirmAsync(Read(), _other);
    }

    /// <summary>Here time passes only by looks at the clock. A reader that slept as long as it does when nothing waits would not make enough of them in time.</summary>
    [Fact]
    public async Task While_a_read_waits_for_the_reserve_its_reader_wakes_by_itself()
    {
        await RaceAsync(_one, _other);
        var read = Read();
        await _other.AssertNotAskedAsync();

        _time.AutoAdvanceAmount = RaftSession.Pause / 100;

        await ConfirmAsync(read, _other);
    }

    /// <summary>That answer may have been given before another leader took over.</summary>
    [Fact]
    public async Task A_late_answer_of_the_reserve_confirms_no_later_read()
    {
        await AskBothAsync(_one, _other);
        await ConfirmAsync(Read(), _one);
        await _other.TakeQuestionAsync();
        _other.Session.MaySleep();
        var later = Read();

        _other.Answer();
        await _other.AssertNotAskedAsync();

        Assert.False(later.IsCompleted);
    }

    [Fact]
    public async Task A_heartbeat_takes_along_what_waits_for_the_reserve()
    {
        await RaceAsync(_one, _other);
        var read = Read();

        _ = _other.Ask(RaftRequest.Append);

        await ConfirmAsync(read, _other);
    }

    [Fact]
    public async Task A_reserve_is_not_asked_for_reads_that_are_confirmed_and_its_reader_goes_to_sleep()
    {
        await RaceAsync(_one, _other);
        await ConfirmAsync(Read(), _one);

        _time.Advance(RaftSession.Pause);

        Assert.Equal(RaftConnection.LookEvery, _other.Session.MaySleep());
        await _other.AssertNotAskedAsync();
    }

    [Fact]
    public async Task Nobody_waits_for_a_member_that_has_left()
    {
        await RaceAsync(_one, _other);
        _one.Leave();
        await Eventually.Until("it is known", () => _one.Session.Matched(0) < 0);

        await ConfirmAsync(Read(), _other);
    }

    /// <summary>Its answer comes behind the one that it owes, which may wait for its disk.</summary>
    [Fact]
    public async Task Nobody_waits_for_a_member_that_has_something_else_to_answer()
    {
        await RaceAsync(_one, _other);
        _ = _one.Ask(RaftRequest.Append);
        var tick = Environment.TickCount64;
        await Eventually.Until("it may be sent another message", () => Environment.TickCount64 != tick);

        await ConfirmAsync(Read(), _other);
    }

    [Fact]
    public void Nobody_waits_for_a_member_that_is_sent_entries_with_the_question()
    {
        var round = new ReadRound(others: 2, needed: 1);
        _leader.Append();

        Assert.True(_one.Session.TryConfirm(0, round));

        Assert.False(round.IsExpected);
    }

    [Fact]
    public async Task Nobody_waits_for_a_member_far_away()
    {
        _one.Dispose();
        _one = await FollowAsync(0, isFar: true);
        await RaceAsync(_one, _other);

        await ConfirmAsync(Read(), _other);
    }

    private static async Task ConfirmAsync(Task read, PlayedMember by)
    {
        await by.TakeQuestionAsync();
        by.Answer();
        await read.WaitAsync(Eventually.DefaultTimeout);
    }

    private async Task<PlayedMember> FollowAsync(int number, bool isFar = false)
    {
        var member = new PlayedMember(_leader.Raft.Others[number], _time, isFar);
        await member.FollowAsync();
        return member;
    }

    private Task Read() => Assert.IsType<ReadRound>(_leader.Raft.Replication.Confirm(term: 0)).Done;

    /// <summary>The first two reads after a pause, which make the loser the reserve.</summary>
    private async Task RaceAsync(PlayedMember winner, PlayedMember loser)
    {
        await AskBothAsync(winner, loser);
        await AskBothAsync(winner, loser);
    }

    private async Task AskBothAsync(PlayedMember winner, PlayedMember loser)
    {
        var read = Read();
        await loser.TakeQuestionAsync();
        await ConfirmAsync(read, winner);
        loser.Answer();
        await loser.AssertNotAskedAsync();
    }
}

public sealed class ReserveOnThreadTests() : ReserveTests(loops: 0);

public sealed class ReserveOnLoopTests() : ReserveTests(loops: 1);
