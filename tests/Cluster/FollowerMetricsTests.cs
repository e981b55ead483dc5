using System.Collections.Immutable;
using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster;

/// <summary>The leader tells an operator how its followers are.</summary>
public sealed class FollowerMetricsTests(ITestOutputHelper output) : ClusterTest(output)
{
    protected override ImmutableDictionary<string, string> Variables => NodeSettings.With(NodeSettings.SlowElections);

    [Fact]
    public async Task A_follower_that_is_gone_is_told_by_the_leader_until_it_is_back()
    {
        var killed = await Cluster.WaitForFollower();
        var leader = await Cluster.WaitForLeader();
        await Until(following: 1);

        killed.Kill();
        await Until(following: 0);
        Assert.DoesNotContain(Named("behind"), (await leader.Metrics()).Keys);

        await killed.Restart();
        await Until(following: 1);
        await Eventually.Until("it has caught up", async () => (await leader.Metrics())[Named("behind")] == 0, seen: () => Cluster.Output);
        Assert.Equal(1, (await leader.Metrics())["advocache_leader"]);
        Assert.DoesNotContain((await killed.Metrics()).Keys, static name => name.StartsWith("advocache_follower_", StringComparison.Ordinal));

        Task Until(int following)
            => Eventually.Until($"the leader says {following}", async () => (await leader.Metrics()).GetValueOrDefault(Named("following"), -1) == following, seen: () => Cluster.Output);

        string Named(string what) => $"advocache_follower_{what}{{node=\"{killed.Name}\"}}";
    }
}
