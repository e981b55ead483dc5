using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster;

/// <summary>A node that hangs without its connections closing is given up, but not the locks that its clients believe in; it starts anew when it wakes.</summary>
public sealed class FrozenNodeTests(ITestOutputHelper output) : ClusterTest(output)
{
    private static readonly TimeSpan LostWithin = TimeSpan.FromSeconds(15);

    [Fact]
    public async Task The_locks_of_a_frozen_nodes_clients_live_on_and_the_node_joins_anew()
    {
        var leader = await Cluster.WaitForLeader();
        var follower = Cluster.Nodes.First(node => node != leader);
        await using var frozen = await RawWebSocket.Open(follower, Sheet, Password);
        await using var other = await Open(leader);
        await frozen.SendText("""{"action":"lock","key":"l","lock_ttl":600}""");
        var token = (await frozen.Receive()).Json().Number("token");

        follower.Pause();
        await UntilGivenUp(follower, LostWithin);
        Assert.Equal("lock_held", (await other.Lock("l")).Text("code"));
        Assert.True((await other.Ask(new { action = "unlock", key = "l", if_token = token })).Succeeded());
        Assert.True((await other.Lock("l")).Number("token") > token);
        follower.Resume();

        // Its session ended while it was away, so its client is sent away to open again.
        Assert.Equal(1012, (await frozen.Receive(LostWithin)).CloseCode);
        await using var back = await Open(follower);
        Assert.True((await back.Set("k", 1)).Succeeded());
        await Cluster.WaitForEqualDigests();
    }

    [Fact]
    public async Task The_locks_of_a_killed_nodes_clients_are_freed()
    {
        var leader = await Cluster.WaitForLeader();
        var follower = Cluster.Nodes.First(node => node != leader);
        await using var holder = await Open(follower);
        await using var other = await Open(leader);
        await holder.Ask(new { action = "lock", key = "l", lock_ttl = 600 });

        follower.Kill();

        await Eventually.Until("the lock is free", async () => (await other.Lock("l")).Succeeded(), LostWithin);
    }
}
