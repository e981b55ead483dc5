using AdvoCache.Tests.Cli.Running;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Cli.Commands;

[Collection(OneNode.Name)]
public sealed class LockTests(NodeFixture fixture) : CommandTest(fixture.Node)
{
    /// <summary>Says that it runs, and goes on until its input ends.</summary>
    private const string UntilInputEnds = "echo began; cat > /dev/null";

    private static readonly string Advo = AdvoProcess.CommandLine;

    [Fact]
    public async Task The_program_has_the_streams_the_token_and_the_last_word()
    {
        var result = await RunWith("from the input", "lock", "job", "--", "sh", "-c", "cat; echo \" $ADVO_LOCK_NAME\"; echo $ADVO_LOCK_TOKEN; echo aside >&2; exit 7");

        Assert.Equal(7, result.Code);
        var lines = result.Text.Split('\n');
        Assert.Equal("from the input job", lines[0]);
        Assert.True(long.Parse(lines[1], System.Globalization.CultureInfo.InvariantCulture) > 0);
        Assert.Equal("aside\n", result.Error);
    }

    [Fact]
    public async Task A_lock_is_for_one_and_goes_to_the_one_that_waits()
    {
        await using var first = Start("lock", "job", "--", "sh", "-c", UntilInputEnds);
        await first.UntilOutput("began");
        AssertOneLine(await Run("lock", "job", "--", "true"), 1, "held by another client");
        Assert.Equal(9, (await Run("lock", "job", "--conflict-exit-code", "9", "--", "true")).Code);

        await using var second = Start("lock", "job", "--wait", "30s", "--", "echo", "mine");
        // It gives up only when its time is over, so this comes while the second waits or before it does.
        AssertOneLine(await Run("lock", "job", "--wait", "1s", "--", "true"), 1, "held by another client");
        Assert.False(second.HasEnded, second.Seen);
        first.Input.Close();

        Assert.Equal(0, (await first.WaitAsync()).Code);
        Assert.Equal("mine\n", (await second.WaitAsync()).Output);
    }

    [Theory]
    [InlineData("TERM", 15)]
    [InlineData("INT", 2)]
    [InlineData("QUIT", 3)]
    [InlineData("HUP", 1)]
    public async Task A_signal_is_passed_on_and_the_lock_is_free(string signal, int number)
    {
        await using var first = Start("lock", "job", "--", "sh", "-c", $"trap 'echo told; exit {number}' {signal}; echo began; while :; do sleep 0.05; done");
        await first.UntilOutput("began");
        await first.SendAsync(signal);

        var ended = await first.WaitAsync();

        Assert.Equal((number, "began\ntold\n"), (ended.Code, ended.Output));
        Assert.Equal("mine", await Do("lock", "job", "--", "echo", "mine"));
    }

    [Fact]
    public async Task Who_is_interrupted_while_it_waits_leaves_the_queue()
    {
        await using var first = Start("lock", "job", "--", "sh", "-c", UntilInputEnds);
        await first.UntilOutput("began");
        await using var second = Start("lock", "job", "--wait", "1h", "--", "cat");
        // A signal that comes before the process has begun may be ignored, as whoever runs the tests ignores it.
        await Eventually.Until("it waits", async () => (await Do("locks", "--json")).Contains("\"waiting\":1", StringComparison.Ordinal), seen: () => second.Seen);
        await second.SendAsync("INT");
        Assert.Equal((130, ""), ((await second.WaitAsync()).Code, second.Error));

        first.Input.Close();
        Assert.Equal("mine", await Do("lock", "job", "--wait", "10s", "--", "echo", "mine"));
    }

    /// <summary>Whoever may write into the working directory would else decide what runs.</summary>
    [Fact]
    public async Task A_program_is_found_as_a_shell_finds_it()
    {
        using var folder = new ScratchFolder();
        var planted = folder.Child("planted");
        await File.WriteAllTextAsync(planted, "#!/bin/sh\necho planted\n");
        File.SetUnixFileMode(planted, UnixFileMode.UserRead | UnixFileMode.UserExecute);

        Assert.Equal("none", await Do("lock", "job", "--", "sh", "-c", $"cd {folder.Path} && {Advo} lock other -- planted 2> /dev/null || echo none"));
        Assert.Equal("planted", await Do("lock", "job", "--", "sh", "-c", $"cd {folder.Path} && PATH={folder.Path}:$PATH {Advo} lock other -- planted"));
    }

    [Fact]
    public async Task A_program_ends_as_usual_when_nobody_reads_its_output()
        => Assert.Equal("y\n141", await Do("lock", "job", "--", "bash", "-c", "yes | head -n 1; echo ${PIPESTATUS[0]}"));

    [Fact]
    public async Task A_program_that_does_not_exist_frees_the_lock()
    {
        AssertOneLine(await Run("lock", "job", "--", "/no/such/program"), 127, "/no/such/program");
        Assert.Equal("mine", await Do("lock", "job", "--", "echo", "mine"));
    }

    [Fact]
    public async Task A_lock_can_be_taken_from_a_holder_that_hangs()
    {
        await using var hanging = Start("lock", "a job", "--ttl", "3s", "--", "sh", "-c", "echo began; exec cat > /dev/null");
        await hanging.UntilOutput("began");
        using var held = System.Text.Json.JsonDocument.Parse(await Do("locks", "--json"));
        Assert.Equal("a job", held.RootElement.GetProperty("lock").GetString());
        var token = held.RootElement.GetProperty("token").ToString();
        Assert.Matches($"\"a job\" +{token} ", await Do("locks"));
        AssertOneLine(await Run("unlock", "a job", "--token", "1"), 1, "nobody holds");

        await Do("unlock", "a job", "--token", token);

        Assert.Equal("mine", await Do("lock", "a job", "--", "echo", "mine"));
        // Its program is told to end when it hears of it.
        Assert.NotEqual(0, (await hanging.WaitAsync()).Code);
    }

    /// <summary>Long before the next renewal would have told.</summary>
    [Theory]
    [InlineData("kill", 3)]
    [InlineData("warn", 0)]
    public async Task A_loss_that_shows_only_at_the_end_is_told(string onLoss, int code)
    {
        await using var first = Start("lock", "job", "--ttl", "1h", "--on-loss", onLoss, "--", "sh", "-c", "echo $ADVO_LOCK_TOKEN; cat > /dev/null");
        await first.UntilOutput("\n");
        await Do("unlock", "job", "--token", first.Output.TrimEnd('\n'));
        first.Input.Close();

        AssertOneLine(await first.WaitAsync(), code, "the lock job is lost");
    }

    [Fact]
    public async Task Who_was_frozen_while_somebody_else_had_the_lock_has_not_succeeded()
    {
        await using var frozen = Start("lock", "job", "--ttl", "1s", "--", "sh", "-c", "trap '' TERM; " + UntilInputEnds);
        await frozen.UntilOutput("began");
        await frozen.SendAsync("STOP");
        Assert.Equal("mine", await Do("lock", "job", "--wait", "30s", "--", "echo", "mine"));
        frozen.Input.Close();
        await frozen.SendAsync("CONT");

        AssertOneLine(await frozen.WaitAsync(), 3, "the lock job is lost");
    }

    [Fact]
    public async Task A_killed_holder_leaves_the_lock_to_the_next()
    {
        await using var first = Start("lock", "job", "--", "sh", "-c", UntilInputEnds);
        await first.UntilOutput("began");
        first.Kill();

        Assert.Equal("mine", await Do("lock", "job", "--wait", "10s", "--", "echo", "mine"));
    }

    [Fact]
    public async Task The_program_stands_behind_two_dashes_and_keeps_its_options()
    {
        AssertOneLine(await Run("lock", "job", "echo", "--wait", "1", "x"), 2, "lock NAME -- COMMAND");
        AssertOneLine(await Run("lock", "job", "echo", "--", "x"), 2, "lock NAME -- COMMAND");
        Assert.Equal("--sheet other -- x", await Do("lock", "job", "--", "echo", "--sheet", "other", "--", "x"));
        Assert.Equal("--odd", await Do("lock", "--", "--odd", "printenv", "ADVO_LOCK_NAME"));
    }

    [Fact]
    public async Task A_relative_path_begins_in_the_working_directory_not_beside_advo()
    {
        // In these tests advo runs as "dotnet advo.dll".
        var program = FileOf("dotnet");
        await File.WriteAllTextAsync(program, "#!/bin/sh\necho mine\n");
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);

        await using var advo = AdvoProcess.StartInShell(Variables, $"cd {Path.GetDirectoryName(program)} && {Advo} lock job -- ./dotnet");

        Assert.Equal("mine", (await advo.WaitAsync()).Text);
    }
}
