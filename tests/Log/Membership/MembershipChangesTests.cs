using AdvoCache.Core;
using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Membership;

public sealed class MembershipChangesTests : IDisposable
{
    private readonly ScratchFolder _folder = new();
    private readonly List<SetMembers> _submitted = [];
    private int _unanswered;

    public void Dispose() => _folder.Dispose();

    /// <summary>A node that joined before the new table is in the log got another, which the leader then did not take for its own.</summary>
    [Fact]
    public async Task Nobody_joins_a_cluster_that_starts_over_before_its_table_is_in_the_log()
    {
        var members = Found("n1", "n2", "n3");
        members.Recover(newIncarnation: 7, [Member("n1"), Member("n2"), Member("n3")]);
        var changes = ChangesOf(members, static () => null);

        Assert.Contains("starting over", (await changes.AdmitAsync("n3", default)).Problem, StringComparison.Ordinal);
        Assert.Empty(_submitted);

        await changes.RecoverAsync(LogIndex.None, default);
        Assert.Single(_submitted);
    }

    /// <summary>As after a recovery. n3 has the table of its admission until it votes, and in that n2 has no incarnation.</summary>
    [Fact]
    public async Task Members_are_let_in_one_after_the_other()
    {
        await using var leader = await OneOfThree.OpenAsync();
        var members = Found("n1");
        var waiting = Member("n2") with { Incarnation = ClusterMember.NoIncarnation, IsVoter = false };
        Assert.True(members.Adopt(members.Table.With(waiting).With(Member("n3") with { Incarnation = 7, IsVoter = false }) with { Version = new(5) }));
        var changes = ChangesOf(members, () => leader.Lead());

        Assert.StartsWith("n3 has not joined yet", (await changes.AdmitAsync("n2", default)).Problem, StringComparison.Ordinal);
        Assert.Empty(_submitted);

        // Its transfer may have broken off.
        Assert.Null((await changes.AdmitAsync("n3", default)).Problem);
    }

    [Fact]
    public async Task The_table_of_a_cluster_that_starts_over_is_submitted_until_it_is_answered()
    {
        var members = Found("n1");
        members.Recover(newIncarnation: 7, [Member("n1")]);
        _unanswered = 2;

        await ChangesOf(members, static () => null).RecoverAsync(LogIndex.None, default);

        Assert.Equal(3, _submitted.Count);
    }

    /// <summary>An earlier change, whose caller gave up, takes effect while this one waits for the voters. The state machine must get to refuse this one.</summary>
    [Fact]
    public async Task A_change_names_the_table_that_it_was_checked_against()
    {
        await using var leader = await OneOfThree.OpenAsync();
        var members = Found("n1");
        var before = members.Table;
        var changes = ChangesOf(members, () =>
        {
            Assert.True(members.Adopt(before.With(Member("n2") with { IsVoter = false }) with { Version = new(5) }));
            return leader.Lead();
        });

        await changes.PlaceAsync(Member("n3"), default);

        var (expected, _) = Assert.Single(_submitted);
        Assert.Equal(before.Version, expected);
    }

    [Theory]
    [InlineData("n2", "ws://n1", "ws://n2:8081/node", null)]
    [InlineData("n2", "ws://n2", "ws://n1:8081/node", "n1 has the same address")]
    [InlineData("N1", "ws://n2", "ws://n2:8081/node", "n1 has the same address")]
    public async Task Members_may_share_the_address_for_clients_and_no_other(string raftHost, string clients, string link, string? problem)
    {
        await using var leader = await OneOfThree.OpenAsync();
        var changes = ChangesOf(Found("n1"), () => leader.Lead());

        Assert.Equal(problem, await changes.PlaceAsync(new("n2", raftHost, 7000, clients, new(link)), default));
    }

    private MemberDirectory Found(params string[] names)
    {
        var members = MemberDirectory.Open(new() { Name = "n1", Members = [.. names.Select(Member)], DataDirectory = _folder.Path, Secret = new byte[16] });
        members.Admit(incarnation: 0);
        return members;
    }

    private MembershipChanges ChangesOf(MemberDirectory members, Func<LeaderTerm?> leading)
        => new(members, leading, Submit, static _ => Task.FromResult(true), TimeProvider.System, TimeSpan.FromSeconds(1));

    private Task<Reply?> Submit(SetMembers change)
    {
        _submitted.Add(change);
        return Task.FromResult<Reply?>(_submitted.Count <= _unanswered ? null : new Reply(Refusal.None, new(1)));
    }

    private static ClusterMember Member(string name) => new(name, name, 7000, "ws://" + name, new("ws://" + name + ":8081/node"));
}
