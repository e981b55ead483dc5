using System.Collections.Immutable;
using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster;

/// <summary>Gets among writes while no majority answers. No time limit is near, so all of them wait.</summary>
public sealed class GetsInLogTests(ITestOutputHelper output) : ClusterTest(output)
{
    private const string Get = """{"action":"get","key":"n"}""";
    private const string Increment = """{"action":"increment","key":"n"}""";

    protected override ImmutableDictionary<string, string> Variables => Patient;

    [Fact]
    public async Task They_are_on_their_way_together_and_keep_their_places_through_a_change_of_leader()
    {
        var (leader, follower) = (await Cluster.WaitForLeader(), await Cluster.WaitForFollower());
        await using var client = await RawWebSocket.Open(follower, Sheet, Password);
        var third = Cluster.Nodes.Single(node => node != leader && node != follower);
        third.Pause();
        leader.Pause();

        await client.SendTogether(Increment, Get, Get, Increment, Get);
        await UntilPending(follower, 4); // two increments and two runs of gets
        leader.Kill();
        third.Resume();

        foreach (var value in (long[])[1, 1, 1, 2, 2])
            Assert.Equal(value, (await client.Receive(Eventually.DefaultTimeout)).Json().Number("value"));
    }
}
