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
}
