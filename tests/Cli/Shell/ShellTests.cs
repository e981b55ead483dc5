using AdvoCache.Tests.Cli.Running;

namespace AdvoCache.Tests.Cli.Shell;

[Collection(OneNode.Name)]
public sealed class ShellTests(NodeFixture fixture) : CommandTest(fixture.Node)
{
    [Fact]
    public async Task Each_line_of_the_input_is_a_command()
    {
        var result = await RunWith(
            """
            # a comment
            set user:1 {"name": "Ada", "n": [1, 2]}

            set greeting "hello world"
            get greeting
              get user:1
            get user:1 --json
            dump user: --json
            help get
            exit
            get never
            """);

        Assert.Equal((0, ""), (result.Code, result.Error));
        var lines = result.Text.Split('\n');
        Assert.StartsWith("ok, version", lines[0], StringComparison.Ordinal);
        Assert.Equal(["hello world", "{\"name\": \"Ada\", \"n\": [1, 2]}"], lines[2..4]);
        Assert.StartsWith("{\"key\":\"user:1\",\"value\":{\"name\": \"Ada\", \"n\": [1, 2]},\"version\":", lines[4], StringComparison.Ordinal);
        Assert.Equal("{\"user:1\":{\"name\": \"Ada\", \"n\": [1, 2]}}", lines[5]);
        Assert.Contains("Usage:", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_failed_command_is_passed_over_and_the_first_one_counts()
    {
        var result = await RunWith("get nowhere\nnonsense\nset a 'b\nset a -\nset a 1\nget a\n");

        Assert.Equal(1, result.Code);
        Assert.EndsWith("\n1\n", result.Output, StringComparison.Ordinal);
        Assert.Equal(4, result.Error.TrimEnd('\n').Split('\n').Length);
    }

    [Fact]
    public async Task Options_of_the_shell_hold_for_its_commands()
    {
        var result = await RunWith("set a 1\nlock job -- echo held\nnodes\n", "--json");
        var lines = result.Text.Split('\n');
        Assert.StartsWith("{\"key\":\"a\",\"version\":", lines[0], StringComparison.Ordinal);
        Assert.Equal("held", lines[1]);
        Assert.StartsWith("{\"node\":", lines[2], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_script_is_UTF8_whatever_the_locale_says()
    {
        Assert.Equal(0, (await AdvoProcess.RunAsync(With(("LC_ALL", "en_US.ISO-8859-1")), "set a é\n")).Code);
        Assert.Equal("é", await Do("get", "a"));
    }

    [Theory]
    [InlineData("TERM", "lock job -- sh -c 'echo began >&2; exec sleep 600'", "began")]
    [InlineData("INT", "lock job -- sh -c 'echo began >&2; exec sleep 600'", "began")]
    [InlineData("QUIT", "lock job -- sh -c 'ulimit -c 0; echo began >&2; exec sleep 600'", "began")]
    [InlineData("TERM", "watch", "watching")]
    public async Task A_signal_ends_a_script_and_the_exit_code_tells(string signal, string line, string sign)
    {
        await using var advo = Start();
        await advo.Input.WriteAsync($"set a before\n{line}\nset a after\n");
        advo.Input.Close();
        await advo.UntilError(sign);
        await advo.SendAsync(signal);

        Assert.Equal((130, "before"), ((await advo.WaitAsync()).Code, await Do("get", "a")));
    }
}
