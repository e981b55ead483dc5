using System.Net.WebSockets;
using System.Text.Json;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Conformance.Behaviour;

/// <summary>Several requests in one message: each is carried out and answered as if it had been a message of its own.</summary>
[Collection(OneNodeCollection.Name)]
public sealed class BatchTests(OneNode one)
{
    private const string Separator = "\u001e";
    private const string Wait = """{"action":"lock","key":"l","wait_ms":60000}""";

    private readonly string _sheet = Fresh.Sheet();

    [Fact]
    public async Task Each_request_has_its_reply_in_order_and_a_bad_one_costs_no_other()
    {
        await using var client = await Open();
        await client.Send(Batch(Set("k", 1), Get("k"), """{"action":"set","key":"k","value":"open""", "", Set("k", 2) + "\n", """{"action":"nope"}""", Get("k"), ""));
        await client.Send(Get("k"));

        Assert.Equal(["ok", "1", "invalid_json", "invalid_json", "ok", "unknown_action", "2", "invalid_json", "2"], await Outcomes(client, 9));
    }

    [Fact]
    public async Task Who_has_not_opened_with_batches_has_invalid_json_as_ever()
    {
        await using var client = await TestClient.Connect(one.Node);
        await client.Send(new { action = "open", sheet = _sheet, password = Fresh.Password, create = false, batches = true });
        await client.Send(Batch(Get("k"), Get("k")));
        Assert.Equal(["not_found", "invalid_json"], await Outcomes(client, 2));
        Assert.Null((await client.Ask(new { action = "open", sheet = _sheet, password = Fresh.Password })).Number("batch_bytes"));

        await client.Send(Batch(Set("k", 1), Set("k", 2)));
        await client.Send(Get("k"));

        Assert.Equal(["invalid_json", "not_found"], await Outcomes(client, 2));
    }

    [Fact]
    public async Task Only_a_message_that_begins_with_the_separator_is_a_batch()
    {
        await using var client = await Open();
        await client.Send(Set("k", 1) + Batch(Set("k", 2)));
        await client.Send(Get("k"));
        await client.Send(Set("long", new string('x', 100_000)));

        Assert.Equal(["invalid_json", "not_found", "ok"], await Outcomes(client, 3));
    }

    [Theory]
    [InlineData(1024, 1024)]
    [InlineData(1 << 20, 16 * 1024)]
    public async Task A_batch_longer_than_the_node_has_said_closes_the_connection_and_nothing_of_it_happens(int maxMessageBytes, int batchBytes)
    {
        await using var cluster = await TestCluster.Start(1, NodeSettings.With(("ADVO_MAX_MESSAGE_BYTES", $"{maxMessageBytes}")));
        await using var other = await TestClient.Open(cluster.Nodes[0], _sheet, Fresh.Password);
        await using var client = await TestClient.Connect(cluster.Nodes[0]);
        Assert.Equal(batchBytes, (await client.Ask(Opening)).Number("batch_bytes"));

        await client.Send(Batch(Set("k", 1), Set("k", 2)).PadRight(batchBytes));
        await client.Send(Batch(Set("k", 3), Set("k", 4)).PadRight(batchBytes + 1));

        Assert.Equal(["ok", "ok"], await Outcomes(client, 2));
        Assert.True(await client.Ended(Eventually.DefaultTimeout));
        Assert.Equal(WebSocketCloseStatus.MessageTooBig, client.CloseStatus);
        Assert.Equal(2, (await other.Get("k")).Number("value"));
    }

    [Fact]
    public async Task The_rest_of_a_batch_waits_behind_a_lock_and_before_what_was_sent_meanwhile()
    {
        const int Batches = 200;
        await using var holder = await TestClient.Open(one.Node, _sheet, Fresh.Password);
        await holder.Lock("l");
        await using var waiter = await Open();
        await waiter.Send(Batch(Wait, Set("k", 0), Get("k")));
        await UntilOneWaits(holder);
        // They come to lie where the first did.
        for (var i = 1; i <= Batches; i++)
            await waiter.Send(Batch(Wait, Set("k", i), Get("k")));
        Assert.Equal("not_found", (await holder.Get("k")).Text("code"));

        await holder.Unlock("l");

        for (var i = 0; i <= Batches; i++)
            Assert.Equal(["ok", "ok", $"{i}"], await Outcomes(waiter, 3));
    }

    [Fact]
    public async Task Who_leaves_while_a_lock_waits_gives_up_the_rest_of_its_batch()
    {
        await using var holder = await TestClient.Open(one.Node, _sheet, Fresh.Password);
        await holder.Lock("l");
        await using var waiter = await Open();
        await waiter.Send(Batch(Wait, Set("k", 1)));
        await UntilOneWaits(holder);

        await waiter.Close();

        Assert.Equal("not_found", (await holder.Get("k")).Text("code"));
    }

    private object Opening => new { action = "open", sheet = _sheet, password = Fresh.Password, batches = true };

    private static string Batch(params string[] requests) => Separator + string.Join(Separator, requests);

    private static string Set(string key, object value) => JsonSerializer.Serialize(new { action = "set", key, value });

    private static string Get(string key) => JsonSerializer.Serialize(new { action = "get", key });

    private static Task UntilOneWaits(TestClient holder)
        => Eventually.Until("one waits", async () => (await holder.Ask(new { action = "locks" })).GetProperty("value")[0].Number("waiting") == 1);

    /// <summary>Of each of the next replies its code, or else its value, or else "ok".</summary>
    private static async Task<List<string>> Outcomes(TestClient client, int count)
    {
        List<string> outcomes = [];
        while (outcomes.Count < count && await client.Reply() is var reply)
            outcomes.Add(reply.Text("code") ?? reply.Raw("value") ?? "ok");
        return outcomes;
    }

    private async Task<TestClient> Open()
    {
        var client = await TestClient.Connect(one.Node);
        Assert.True((await client.Ask(Opening)).Succeeded());
        return client;
    }
}
