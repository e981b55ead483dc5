using AdvoCache.Tests.Cli.Running;

namespace AdvoCache.Tests.Cli.Commands;

/// <summary>What is an option, and what is data.</summary>
[Collection(OneNode.Name)]
public sealed class OptionTests(NodeFixture fixture) : CommandTest(fixture.Node)
{
    [Theory]
    [InlineData("--if-verison", "del", "key", "--if-verison", "99")]
    [InlineData("--strng", "set", "key", "--strng")]
    [InlineData("--strng", "set", "key", "--strng", "2")]
    [InlineData("--version", "set", "key", "--version")]
    [InlineData("--with-tll", "export", "--prefix", "--with-tll")]
    [InlineData("--password", "incr", "key", "--password=horse")]
    [InlineData("gte", "gte", "key", "--ttl", "1")]
    public async Task A_misspelt_option_is_no_data(string named, params string[] command)
    {
        await Do("set", "key", "1");
        AssertOneLine(await Run(command), 2, $"\"{named}\" is not understood");
        Assert.Equal("1", await Do("get", "key"));
    }

    [Fact]
    public async Task Data_may_look_like_an_option_where_it_cannot_be_one()
    {
        await Do("set", "--", "--odd", "-5");
        Assert.Equal("{\"key\":\"--odd\",\"value\":-5}", await Do("export", "--prefix=--o"));
    }

    [Theory]
    [InlineData("--string")]
    [InlineData("--jitter")]
    [InlineData("--json")]
    public async Task A_flag_leaves_the_next_word_alone(string flag)
    {
        await Do("set", "key", flag, "true");
        Assert.Equal("true", await Do("get", "key"));
    }

    [Theory]
    [InlineData("not understood", "get", "key", "--json", "true", "--json", "false")]
    [InlineData("--json takes no value", "del", "key", "--json=true")]
    [InlineData("--all takes no value", "del-prefix", "--all=false")]
    public async Task A_flag_takes_no_value(string part, params string[] command) => AssertOneLine(await Run(command), 2, part);
}
