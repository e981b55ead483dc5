using AdvoCache.Log;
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
        await StepAside(node);
        await node.Log.ForRaft.UpdateTermAsync(node.Raft.Term + 1, resetLastVote: true);
        using var late = new CancellationTokenSource();

        var waiting = node.Raft.Succession.IsSucceededAsync(node.Raft.LedTerm, late.Token);

        await Eventually.Until("it stands", () => !node.Raft.Standby);
        await late.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
    }

    /// <summary>Asking a member that hangs to take over may have used the time up.</summary>
    [Fact]
    public async Task A_leader_that_has_stepped_aside_stands_again_also_when_its_time_is_up()
    {
        await using var node = await OneOfThree.OpenAsync();
        await StepAside(node);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => node.Raft.Succession.IsSucceededAsync(node.Raft.LedTerm, new(canceled: true)));

        await Eventually.Until("it stands", () => !node.Raft.Standby);
    }

    /// <summary>Its successor may fail before all is answered, and the third node lack entries.</summary>
    [Fact]
    public async Task A_leader_that_has_handed_over_can_be_elected_again()
    {
        await using var node = await OneOfThree.OpenAsync();
        await StepAside(node);
        await node.Raft.HearAsync(RaftNode.IdOf("n2"), node.Raft.Term + 1);

        Assert.True(await node.Raft.Succession.IsSucceededAsync(node.Raft.LedTerm, CancellationToken.None));

        Assert.False(node.Raft.Standby);
    }

    private static async Task StepAside(OneOfThree node)
    {
        await LeadAlone(node);
        await node.Raft.Succession.StepAsideAsync(CancellationToken.None);
        await AddOthers(node);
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
