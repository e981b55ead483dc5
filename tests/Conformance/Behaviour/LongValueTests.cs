using System.Net.WebSockets;
using System.Text;
using System.Text.Json;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Conformance.Behaviour;

/// <summary>Values of more than 64 KiB, which are sent in slices of so much.</summary>
[Collection(OneNodeCollection.Name)]
public sealed class LongValueTests(OneNode one)
{
    private const int Slice = 64 * 1024;
    private const int MoreThanSocketsTake = 8_000_000;

    private readonly string _sheet = Fresh.Sheet();

    /// <summary>Slices end in the midst of a character.</summary>
    [Theory]
    [InlineData(Slice)]
    [InlineData(Slice + 2)]
    [InlineData(3 * Slice)]
    public async Task They_arrive_whole(int bytes)
    {
        var value = string.Concat(Enumerable.Range(0, (bytes - 2) / 2).Select(static i => (char)('à' + (i % 23))));
        await using var writer = await RawWebSocket.Open(one.Node, _sheet, Fresh.Password);
        foreach (var key in (string[])[@"\u0000", "k"])
        {
            await writer.SendText($$"""{"action":"set","key":"{{key}}","value":"{{value}}"}""");
            Assert.True((await writer.Receive()).Json().Succeeded());
        }

        await using var reader = await TestClient.Connect(one.Node);
        var state = (await reader.Open(_sheet, Fresh.Password)).GetProperty("data");
        var dump = (await reader.Ask(new { action = "dump", with_ttl = true })).GetProperty("value");
        foreach (var key in (string[])["\0", "k"])
        {
            var reply = await reader.Ask(new { action = "get", key, id = 7 });
            Assert.Equal((key, value, 7L), (reply.Text("key"), reply.Text("value"), reply.Number("id")));
            Assert.Equal(value, state.Text(key));
            Assert.Equal(value, dump.GetProperty(key).Text("value"));
        }
    }

    [Theory]
    [InlineData("""{"action":"get","key":"k"}""")]
    [InlineData("""{"action":"dump","with_ttl":true}""")]
    public async Task A_slow_client_gets_the_value_that_it_found(string request)
    {
        await using var writer = await TestClient.Open(one.Node, _sheet, Fresh.Password);
        await writer.Set("k", new string('A', MoreThanSocketsTake));
        using var late = new CancellationTokenSource(Eventually.DefaultTimeout);
        using var slow = new ClientWebSocket();
        await slow.ConnectAsync(one.Node.WebSocketAddress, late.Token);
        var buffer = new byte[Slice].AsMemory();
        await Send($$"""{"action":"open","sheet":"{{_sheet}}","password":"{{Fresh.Password}}","subscribe":false}""");
        await slow.ReceiveAsync(buffer, late.Token);

        await Send(request);
        var part = await slow.ReceiveAsync(buffer[..1], late.Token);
        Assert.True((await writer.Set("k", new string('B', MoreThanSocketsTake))).Succeeded());

        var found = 0;
        while (!part.EndOfMessage)
        {
            part = await slow.ReceiveAsync(buffer, late.Token);
            found += buffer.Span[..part.Count].Count((byte)'A');
        }
        Assert.Equal(MoreThanSocketsTake, found);

        Task Send(string text) => slow.SendAsync(Encoding.UTF8.GetBytes(text), WebSocketMessageType.Text, endOfMessage: true, late.Token);
    }

    /// <summary>A crowd that does not read would hold one each.</summary>
    [Theory]
    [InlineData("get")]
    [InlineData("dump")]
    public async Task The_node_makes_no_copy_for_a_reader(string action)
    {
        const int Reads = 8;
        await using var client = await TestClient.Open(one.Node, _sheet, Fresh.Password);
        await client.Set("k", new string('A', MoreThanSocketsTake));

        var before = await AllocatedBytes();
        for (var i = 0; i < Reads; i++)
            Assert.True((await client.Ask(new { action, key = "k" })).Succeeded());

        Assert.InRange(await AllocatedBytes() - before, 0, (Reads - 1) * MoreThanSocketsTake);
    }

    /// <summary>These are copied, but a few at a time into the same blocks.</summary>
    [Fact]
    public async Task A_pipeline_of_values_that_are_not_quite_long_takes_less_memory_than_its_replies()
    {
        const int Gets = 1_000, Length = 50_000;
        await using var client = await RawWebSocket.Open(one.Node, _sheet, Fresh.Password);
        await client.SendText($$"""{"action":"set","key":"k","value":"{{new string('v', Length)}}"}""");
        await client.Receive();

        var before = await AllocatedBytes();
        await client.SendTogether(Enumerable.Range(0, Gets).Select(static id => $$"""{"action":"get","key":"k","id":{{id}}}"""));
        for (var id = 0L; id < Gets; id++)
        {
            var reply = (await client.Receive()).Json();
            Assert.Equal((id, Length), (reply.Number("id"), reply.Text("value")?.Length));
        }

        Assert.InRange(await AllocatedBytes() - before, 0, Gets * Length);
    }

    private async Task<long> AllocatedBytes()
    {
        using var http = new HttpClient();
        using var status = JsonDocument.Parse(await http.GetStringAsync(new Uri(one.Node.HttpAddress, "status")));
        return status.RootElement.GetProperty("process").GetProperty("allocatedBytes").GetInt64();
    }
}
