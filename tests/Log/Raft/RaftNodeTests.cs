using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Raft;

public sealed class RaftNodeTests
{
    [Fact]
    public async Task A_table_that_was_overtaken_by_a_newer_one_changes_no_voters()
    {
        await using var node = await OneOfThree.OpenAsync();
        var older = node.Members.Table;
        await node.Raft.SetVotersAsync(older.Without("n3") with { Version = new(5) });

        await node.Raft.SetVotersAsync(older);

        Assert.Equal("n2", Assert.Single(node.Raft.Others).Name);
    }

    /// <summary>So it is when a node has resigned, and is elected again before it stands aside.</summary>
    [Fact]
    public async Task A_leader_that_stands_aside_without_resigning_knows_no_leader_and_is_not_deserted()
    {
        await using var node = await OneOfThree.OpenAsync();
        await LeadAlone(node);

        Assert.True(await node.Raft.EnableStandbyModeAsync());
        await AddOthers(node);

        Assert.False(node.Raft.IsDeserted);
        Assert.Null(node.Raft.Leader);
    }

    [Fact]
    public async Task A_leader_that_knows_of_a_later_term_is_not_deserted()
    {
        await using var node = await OneOfThree.OpenAsync();
        await LeadAlone(node);

        await node.Log.ForRaft.UpdateTermAsync(node.Raft.Term + 1, resetLastVote: true);
        await AddOthers(node);

        Assert.False(node.Raft.IsDeserted);
    }

    /// <summary>Who stood may have stopped since.</summary>
    [Fact]
    public async Task A_leader_that_has_stepped_aside_stands_again_also_after_an_election_that_nobody_won()
    {
        await using var node = await OneOfThree.OpenAsync();
        await LeadAlone(node);
        await node.Raft.Succession.StepAsideAsync(CancellationToken.None);
        await AddOthers(node);
        await node.Log.ForRaft.UpdateTermAsync(node.Raft.Term + 1, resetLastVote: true);
        using var late = new CancellationTokenSource();

        var waiting = node.Raft.Succession.IsSucceededAsync(node.Raft.LedTerm, late.Token);

        await Eventually.Until("it stands", () => !node.Raft.Standby);
        await late.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
    }

    private static async Task LeadAlone(OneOfThree node)
    {
        await node.Raft.SetVotersAsync(node.Members.Table.Without("n2").Without("n3") with { Version = new(1) });
        await node.Raft.StartAsync();
        Assert.True(node.Raft.Leads);
    }

    /// <summary>It has no connection to them.</summary>
    private static Task AddOthers(OneOfThree node) => node.Raft.SetVotersAsync(node.Members.Table with { Version = new(2) });
}
