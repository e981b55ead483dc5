using System.Net.WebSockets;
using System.Text;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Conformance.Behaviour;

/// <summary>One collaborator that never reads must not hold up the others (defect 4: the original froze after 4 MiB).</summary>
[Collection(OneNodeCollection.Name)]
public sealed class SlowReaderTests(OneNode one)
{
    private const int Writes = 320;
    private const int ValueLength = 64 * 1024;
    private const int Keys = 20;

    private readonly string _sheet = Fresh.Sheet();

    [Fact]
    public async Task Others_write_20_MiB_and_can_join_while_one_never_reads()
    {
        await using var asleep = await RawWebSocket.Open(one.Node, _sheet, Fresh.Password);
        asleep.StopReading();
        await using var writer = await TestClient.Open(one.Node, _sheet, Fresh.Password);
        await using var awake = await TestClient.Open(one.Node, _sheet, Fresh.Password);

        var value = new string('x', ValueLength);
        for (var i = 0; i < Writes; i++)
            Assert.True((await writer.Set($"k{i % Keys}", value)).Succeeded());
        await writer.Set("last", 1);

        await using var newcomer = await TestClient.Connect(one.Node);
        var state = await newcomer.Open(_sheet, Fresh.Password);
        Assert.Equal(1, state.GetProperty("data").Number("last"));
        while ((await awake.Broadcast()).Text("key") != "last")
        {
        }
    }

    [Fact]
    public async Task Who_is_sent_away_and_sends_on_without_reading_is_cut_off()
    {
        await using var owner = await TestClient.Open(one.Node, _sheet, Fresh.Password);
        using var late = new CancellationTokenSource(Eventually.DefaultTimeout);
        using var deaf = new ClientWebSocket();
        await deaf.ConnectAsync(one.Node.WebSocketAddress, late.Token);
        var wrong = Encoding.UTF8.GetBytes($$"""{"action":"open","sheet":"{{_sheet}}","password":"wrong"}""");

        await Assert.ThrowsAsync<WebSocketException>(async () =>
        {
            while (true)
                await deaf.SendAsync(wrong, WebSocketMessageType.Text, endOfMessage: true, late.Token);
        });

        Assert.True((await owner.Set("k", 1)).Succeeded());
    }

    /// <summary>What it is owed is more than sockets take at once, and it takes longer over it than the node waits for one that does nothing.</summary>
    [Fact]
    public async Task Who_says_goodbye_and_reads_slowly_gets_all_answers()
    {
        const int Entries = 100;
        await using var client = await RawWebSocket.Open(one.Node, _sheet, Fresh.Password);
        var value = new string('x', 100_000);
        for (var i = 0; i < Entries; i++)
        {
            await client.SendText($$"""{"action":"set","key":"k{{i}}","value":"{{value}}"}""");
            Assert.True((await client.Receive()).Json().Succeeded());
        }

        client.ReadSlowly(TimeSpan.FromMilliseconds(25)); // two frames for each entry
        await client.SendText("""{"action":"dump"}""");
        await client.Close(1000);

        Assert.Equal(Entries, (await client.Receive(TimeSpan.FromMinutes(1))).Json().Number("count"));
        Assert.Equal(1000, (await client.Receive()).CloseCode);
    }
}
