using System.Collections.Immutable;
using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster;

/// <summary>A close frame is answered like a write: when the cluster has ended the session, or when no majority has answered (docs/adr/0136).</summary>
public sealed class GoodbyeTests(ITestOutputHelper output) : ClusterTest(output)
{
    private const int Goodbye = 1000;

    protected override ImmutableDictionary<string, string> Variables => Patient;

    [Fact]
    public async Task Who_has_the_answer_to_its_goodbye_has_no_locks_on_any_node()
    {
        var follower = await Cluster.WaitForFollower();
        await using var holder = await RawWebSocket.Open(follower, Sheet, Password);
        await using var next = await Open(Cluster.Nodes.First(node => node != follower));
        await holder.SendText("""{"action":"lock","key":"l","lock_ttl":600}""");
        Assert.True((await holder.Receive()).Json().Succeeded());
        var others = PauseAllBut(follower);

        var answer = holder.Receive(NodeProcess.ReadyTimeout);
        await SayGoodbye(holder, follower);
        Assert.False(answer.IsCompleted);
        others.ForEach(static node => node.Resume());

        Assert.Equal(Goodbye, (await answer).CloseCode);
        Assert.True((await next.Lock("l")).Succeeded());
    }

    [Fact]
    public async Task Without_a_majority_it_is_answered_when_its_time_is_over_and_counts_later()
    {
        await StartOver(Variables.SetItem("ADVO_REQUEST_TIMEOUT_MS", "3000"));
        var follower = await Cluster.WaitForFollower();
        await using var client = await RawWebSocket.Open(follower, Sheet, Password);
        var others = PauseAllBut(follower);

        await client.Close(Goodbye);

        Assert.Equal(Goodbye, (await client.Receive()).CloseCode);
        others.ForEach(static node => node.Resume());
        await Eventually.Until("the session is over", async () => await follower.Status() is { Sessions: 0 }, NodeProcess.ReadyTimeout);
    }

    [Fact]
    public async Task A_node_that_stops_without_a_majority_answers_it()
    {
        var follower = await Cluster.WaitForFollower();
        await using var client = await RawWebSocket.Open(follower, Sheet, Password);
        PauseAllBut(follower);
        await SayGoodbye(client, follower);

        follower.Terminate();

        // The node's own 1001 comes half a second later, if the answer has not.
        Assert.True((await client.Receive()).CloseCode is Goodbye or 1001);
        Assert.Equal(0, await follower.WaitForExit());
    }

    private async Task SayGoodbye(RawWebSocket client, NodeProcess node)
    {
        await client.Close(Goodbye);
        await UntilPending(node, 1);
    }
}
