using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Linking;

/// <summary>
/// Both ends of the link from n2 to a leader that reaches nobody by Raft: a read is confirmed by the question alone, or not at all (docs/adr/0057).
/// </summary>
public sealed class FollowerReadTests : IAsyncLifetime
{
    private const long Term = 4;

    private readonly CancellationTokenSource _end = new(Eventually.DefaultTimeout);
    private OneOfThree _leader = null!;
    private LeaderTerm _leading = null!;
    private LinkSocket _served = null!;
    private LinkClient _follower = null!;
    private Task _running = null!;
    private long _followersTerm = Term;
    private long _toldCommitted = -1;

    public async Task InitializeAsync()
    {
        _leader = await OneOfThree.OpenAsync();
        await _leader.Log.Promises.UpdateTermAsync(Term, resetLastVote: true);
        await _leader.Raft.SetVotersAsync(_leader.Members.Table);
        (_served, var link) = await LinkPair.OpenAsync();
        _leading = _leader.Lead();
        var serving = new FollowerSession(_served, _leading, new(LinkPurpose.Follow, "n2", 0, 1), _leader.Peers, new()).RunAsync(Quiet.Logger, _end.Token);
        _follower = await LinkClient.OpenAsync(link, new(), _leader.Members, new(TimeProvider.System), () => _followersTerm, new(), _end.Token);
        _running = Task.WhenAll(serving, _follower.ReceiveAsync(committed => _toldCommitted = committed, _end.Token));
    }

    public async Task DisposeAsync()
    {
        await _end.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _follower.DisposeAsync();
        _served.Dispose();
        await _leader.DisposeAsync();
    }

    [Fact]
    public async Task A_voter_in_the_leaders_term_is_told_all_that_the_other_may_have_committed()
    {
        await _leader.AppendSyncedAsync();

        Assert.Equal(1, await ReadAsync());
        Assert.Equal(0, _leader.Log.LastCommittedEntryIndex);
    }

    [Fact]
    public async Task The_same_holds_of_two_voters()
    {
        await _leader.Raft.SetVotersAsync(_leader.Members.Table.Without("n3"));

        Assert.Equal(0, await ReadAsync());
    }

    [Fact]
    public async Task A_follower_knows_what_the_leader_has_committed_before_its_read_goes_on()
    {
        await _leader.AppendSyncedAsync();
        await _leader.AppendSyncedAsync();
        await _leader.Log.CommitAsync(1, _end.Token);

        Assert.Equal((2, 1), (await ReadAsync(), _toldCommitted));
    }

    [Fact]
    public async Task A_follower_that_may_have_voted_for_another_since_its_last_read_proves_nothing()
    {
        await ReadAsync();
        _followersTerm++;

        await Assert.ThrowsAsync<RouteClosedException>(ReadAsync);
    }

    [Fact]
    public async Task Nor_does_a_leader_that_may_have_and_is_not_told_of_its_end_yet()
    {
        await _leader.Log.Promises.UpdateTermAsync(Term + 1, resetLastVote: true);

        await Assert.ThrowsAsync<RouteClosedException>(ReadAsync);
    }

    [Theory]
    [InlineData("n3")]
    [InlineData("n3", "n4")]
    [InlineData("n2", "n3", "n4")]
    public async Task Nor_do_both_if_they_are_no_majority(params string[] others)
    {
        var table = _leader.Members.Table.Without("n2").Without("n3");
        await _leader.Raft.SetVotersAsync(others.Aggregate(table, static (table, name) => table.With(table.Members[0] with { Name = name })));

        await Assert.ThrowsAsync<RouteClosedException>(ReadAsync);
    }

    [Theory]
    [InlineData(Term, true)]
    [InlineData(Term + 1, false)]
    public async Task A_follower_that_is_asked_tells_the_term_that_it_is_in_then(long term, bool confirms)
    {
        await ReadAsync();
        _followersTerm = term;
        var round = new ReadRound(others: 2, needed: 1);

        Assert.True(_leading.Poll.TryAsk(round));

        // The follower has answered when it hears the end of the first read, and the leader has heard that before the second.
        for (var i = 0; i < 2; i++)
            await ((Task)ReadAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.Equal(confirms, round.Done.IsCompletedSuccessfully);
    }

    private Task<long> ReadAsync() => _follower.ConfirmReadAsync(_end.Token).AsTask();
}
