using System.Text.Json;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Conformance.Behaviour;

/// <summary>Opening a sheet in place of a connection that was given up.</summary>
[Collection(OneNodeCollection.Name)]
public sealed class ReplacedSessionTests(OneNode one)
{
    private readonly string _sheet = Fresh.Sheet();

    [Fact]
    public async Task The_replaced_connection_is_closed_and_its_locks_are_free()
    {
        await using var former = await TestClient.Connect(one.Node);
        var session = (await Open(former, replaces: null)).Text("session");
        await former.Lock("job");
        await using var next = await TestClient.Connect(one.Node);

        Assert.NotEqual(session, (await Open(next, session)).Text("session"));

        Assert.True((await next.Lock("job")).Succeeded());
        Assert.True(await former.Ended(Eventually.DefaultTimeout));
        Assert.Equal(1012, (int?)former.CloseStatus);
    }

    [Theory]
    [InlineData("mine")]
    [InlineData("-1")]
    [InlineData("00000000000000ab-")]
    public async Task What_names_no_session_is_refused(string replaces)
    {
        await using var client = await TestClient.Connect(one.Node);
        Assert.Equal("bad_request", (await Open(client, replaces)).Text("code"));
        Assert.True((await Open(client, "00000000000000ab-1")).Succeeded());
    }

    private Task<JsonElement> Open(TestClient client, string? replaces) => client.Ask(new { action = "open", sheet = _sheet, password = Fresh.Password, replaces });
}
