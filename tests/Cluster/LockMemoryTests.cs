using System.Collections.Immutable;
using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster;

/// <summary>Locks cannot be evicted, nor can requests that wait behind one: what would fill the nodes is refused.</summary>
public sealed class LockMemoryTests(ITestOutputHelper output) : ClusterTest(output)
{
    private const int MaxDataBytes = 64 << 20;
    private const int LockBytes = 2048;
    private const int NameBytes = LockBytes - 160;
    private const int Fitting = MaxDataBytes / 8 / LockBytes;

    protected override ImmutableDictionary<string, string> Variables => NodeSettings.With(("ADVO_MAX_DATA_BYTES", $"{MaxDataBytes}"));

    [Fact]
    public async Task A_sheet_whose_locks_take_too_much_gets_no_new_ones_and_all_else_goes_on()
    {
        var follower = await Cluster.WaitForFollower();
        await using var holder = await TestClient.Open(await Cluster.WaitForLeader(), Sheet, Password);
        await holder.Pipeline(Fitting, static number => Lock(number), static (_, reply) => Assert.Null(reply.Text("error")));
        await using var collaborator = await TestClient.Open(follower, Sheet, Password);
        await using var neighbour = await TestClient.Open(follower, Sheet + "-beside", Password);

        Assert.Equal("quota_exceeded", (await holder.Ask(Lock(Fitting))).Text("code"));
        Assert.Equal("the sheet's locks take too much memory", (await collaborator.Ask(Lock(Fitting, waitMs: 1))).Text("error"));
        Assert.Equal(Fitting * LockBytes, (await follower.Metrics())["advocache_locks_bytes"]);
        Assert.Null((await holder.Ask(Lock(0))).Text("error"));
        Assert.Equal("lock_held", (await collaborator.Ask(Lock(0))).Text("code"));
        Assert.Null((await neighbour.Ask(Lock(0))).Text("error"));

        // Each lock needs the room that the unlock just before it makes.
        await holder.Pipeline(200, static step => step % 2 == 0 ? new { action = "unlock", key = Name(step) } : Lock(Fitting + step), static (_, reply) => Assert.Null(reply.Text("error")));
    }

    [Fact]
    public async Task Requests_behind_waiting_locks_share_a_limit()
    {
        var node = await Cluster.WaitForLeader();
        await using var holder = await TestClient.Open(node, Sheet, Password);
        await holder.Lock("job");
        await using (await WaitWithSetBehind("leaves", 3))
        {
            await UntilRoomIsTaken(true);
            await using var refused = await WaitWithSetBehind("refused", 6);
            Assert.Equal(1013, (await refused.Receive()).CloseCode);
        }
        await UntilRoomIsTaken(false);

        await using var patient = await WaitWithSetBehind("patient", 6);
        await UntilRoomIsTaken(true);
        await holder.Unlock("job");
        Assert.NotNull((await patient.Receive()).Json().Number("token"));
        Assert.True((await patient.Receive()).Json().Succeeded());
        await UntilRoomIsTaken(false);
        Assert.Equal(1, (await holder.Dump()).Number("count"));

        async Task<RawWebSocket> WaitWithSetBehind(string key, int mebibytes)
        {
            var client = await RawWebSocket.Open(node, Sheet, Password);
            await client.SendText("""{"action":"lock","key":"job","wait_ms":600000}""");
            await client.SendText($$"""{"action":"set","key":"{{key}}","value":"{{new string('x', mebibytes << 20)}}"}""");
            return client;
        }

        Task UntilRoomIsTaken(bool isTaken)
            => Eventually.Until($"room is taken: {isTaken}", async () => ((await node.Metrics())["advocache_requests_behind_locks_bytes"] > 0) == isTaken);
    }

    private static string Name(int number) => $"{number,NameBytes}";

    private static object Lock(int number, int waitMs = 0) => new { action = "lock", key = Name(number), lock_ttl = 600, wait_ms = waitMs };
}
