using System.Diagnostics;
using AdvoCache.Tests.Cli.Running;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Cli.Commands;

[Collection(OneNode.Name)]
public sealed class FileTests(NodeFixture fixture) : CommandTest(fixture.Node)
{
    private const string Lines = """
        {"key":"a","value":1.0}
        {"key":"","value":"ä € 🙂"}
        {"key":"with \"quotes\" and\nlines","value":{"big":9007199254740993,"list":[1, 2]}}
        {"key":"null","value":null}
        {"key":"nothing","value":"__NULL__"}

        """;

    [Fact]
    public async Task What_was_exported_is_imported_as_it_was()
    {
        var (first, second) = (FileOf("first"), FileOf("second"));
        await File.WriteAllTextAsync(first, Lines);
        Assert.Equal("set 5 of 5", await Do("import", first));

        Assert.Equal("exported 5", await Do("export", second));
        Assert.Equal(Lines, await File.ReadAllTextAsync(second));

        await Do("del-prefix", "--all");
        Assert.Equal("{\"read\":5,\"set\":5,\"failed\":0}", (await RunWith(Lines, "import", "-", "--json")).Text);
        Assert.Equal(Lines, (await Run("export")).Output);
    }

    [Fact]
    public async Task Times_to_live_come_along_if_they_are_wanted()
    {
        await Do("set", "a", "1", "--ttl", "1h");
        await Do("set", "b", "2", "--ttl", "2h");
        var file = FileOf("timed");
        await Do("export", file, "--with-ttl");
        await Do("del-prefix", "--all");

        await Do("import", file);
        Assert.InRange(await TtlOf("a"), 3_000_000, 3_601_100);
        Assert.InRange(await TtlOf("b"), 6_600_000, 7_201_100);

        await Do("import", file, "--ttl", "60s");
        Assert.InRange(await TtlOf("b"), 1, 60_100);
        AssertOneLine(await Run("export", file, "--with-ttl", "--object"), 2, "not with --object");
    }

    /// <summary>A node takes longer ones than this program does, and so an export may have them.</summary>
    [Fact]
    public async Task A_time_to_live_of_centuries_is_imported_as_the_longest()
    {
        var imported = await RunWith("""{"key":"a","value":1,"ttlMs":9999999999000}""", "import", "-", "--json");

        Assert.Equal("{\"read\":1,\"set\":1,\"failed\":0}", imported.Text);
        Assert.InRange(TimeSpan.FromMilliseconds(await TtlOf("a")).TotalDays, 36_499, 36_501);
    }

    private async Task<long> TtlOf(string key)
    {
        using var told = System.Text.Json.JsonDocument.Parse(await Do("get", key, "--json"));
        return told.RootElement.GetProperty("ttlMs").GetInt64();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_export_takes_the_place_of_a_file_as_it_was_meant(bool isLinkRelative)
    {
        await Do("set", "a", "1");
        var (file, link) = (FileOf("file"), FileOf("link"));
        await File.WriteAllTextAsync(file, "before");
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        File.CreateSymbolicLink(link, isLinkRelative ? "file" : file);

        await using var advo = AdvoProcess.StartInShell(Variables, $"cd {Path.GetDirectoryName(link)} && exec {AdvoProcess.CommandLine} export link");
        Assert.Equal(0, (await advo.WaitAsync()).Code);

        Assert.Equal("{\"key\":\"a\",\"value\":1}\n", await File.ReadAllTextAsync(file));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        Assert.NotNull(File.ResolveLinkTarget(link, returnFinalTarget: false));
        Assert.Equal(2, Directory.GetFiles(Path.GetDirectoryName(file)!).Length);
    }

    [Fact]
    public async Task An_export_to_the_output_by_name_is_that_to_the_output()
    {
        await Do("set", "a", "1");

        var named = await Run("export", "/dev/stdout");

        Assert.Equal(await Run("export", "-"), named);
        Assert.Equal("{\"key\":\"a\",\"value\":1}", named.Output.Trim());
    }

    [Fact]
    public async Task An_export_leaves_other_files_alone()
    {
        await Do("set", "a", "1");
        var (file, part) = (FileOf("file"), FileOf("file.part"));
        await File.WriteAllTextAsync(part, "somebody's own");

        await Do("export", file);

        Assert.Equal("somebody's own", await File.ReadAllTextAsync(part));
        Assert.Equal(2, Directory.GetFiles(Path.GetDirectoryName(file)!).Length);
    }

    [Fact]
    public async Task An_export_into_a_named_pipe_reaches_who_reads_it()
    {
        await Do("set", "a", "1");
        var pipe = FileOf("pipe");
        using (var make = Process.Start("mkfifo", [pipe]))
            await make.WaitForExitAsync();
        var reading = Task.Run(() => File.ReadAllText(pipe));

        Assert.Equal("exported 1", await Do("export", pipe));

        Assert.Equal("{\"key\":\"a\",\"value\":1}\n", await reading.WaitAsync(Eventually.DefaultTimeout));
    }

    [Fact]
    public async Task A_file_that_is_not_there_is_made_by_a_path_of_any_kind()
    {
        await Do("set", "a", "1");
        // Where a process of these tests runs.
        var name = $"advo-{Guid.NewGuid():N}";
        var path = Path.Combine(Path.GetTempPath(), name);
        try
        {
            Assert.Equal("exported 1", await Do("export", name));
            Assert.Equal("exported 1", await Do("export", path));
            Assert.Equal("{\"key\":\"a\",\"value\":1}\n", await File.ReadAllTextAsync(path));
        }
        finally
        {
            File.Delete(path);
        }
    }

    [Fact]
    public async Task Large_values_wait_for_those_before_them()
    {
        var lines = string.Concat(Enumerable.Range(0, 100).Select(static i => $"{{\"key\":\"k{i}\",\"value\":\"{new string('x', 300_000)}\"}}\n"));
        Assert.Equal("set 100 of 100", (await RunWith(lines, "import", "-")).Text);
    }

    [Fact]
    public async Task One_object_is_a_form_too()
    {
        const string Whole = "{\n  \"a\": 1,\n  \"b\": {\"key\": \"x\",\n    \"value\": 2}\n}";
        Assert.Equal("set 2 of 2", (await RunWith(Whole, "import", "-")).Text);
        Assert.Equal("{\n\"a\":1,\"b\":{\"key\": \"x\",     \"value\": 2}}", await Do("export", "--object"));
        Assert.Equal("{\"key\":\"a\",\"value\":1}", await Do("export", "--prefix", "a"));
    }

    [Fact]
    public async Task An_object_of_keys_called_key_and_value_comes_back()
    {
        await Do("set", "key", "x");
        await Do("set", "value", "1");
        var whole = await Do("export", "--object");
        await Do("del-prefix", "--all");

        Assert.Equal("set 2 of 2", (await RunWith(whole, "import", "-")).Text);

        Assert.Equal(whole, await Do("export", "--object"));
    }

    [Fact]
    public async Task Many_entries_go_in_and_come_out_in_their_order()
    {
        var lines = string.Concat(Enumerable.Range(0, 5_000).Select(static i => $"{{\"key\":\"k{i % 4_000}\",\"value\":{i}}}\n"));
        Assert.Equal("set 5000 of 5000", (await RunWith(lines, "import", "-")).Text);

        var exported = await Do("export");

        Assert.Equal(Enumerable.Range(1_000, 4_000).Select(static i => $"{{\"key\":\"k{i % 4_000}\",\"value\":{i}}}"), exported.Split('\n'));
    }

    [Theory]
    [InlineData("set 10002 of 10002")]
    [InlineData("""{"read":10002,"set":10002,"failed":0}""", "--json")]
    public async Task More_than_the_sheet_holds_is_not_lost_in_silence(string report, params string[] options)
    {
        var lines = string.Concat(Enumerable.Range(0, 10_002).Select(static i => $"{{\"key\":\"k{i}\",\"value\":{i}}}\n"));
        var result = await RunWith(lines, ["import", "-", .. options]);
        Assert.Equal((0, report), (result.Code, result.Text));
        Assert.Contains("the sheet holds 10000 entries", result.Error, StringComparison.Ordinal);
        Assert.StartsWith("{\"key\":\"k2\"", await Do("export"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_makes_no_sense_is_named_with_its_line()
    {
        AssertOneLine(await RunWith("{\"key\":\"a\",\"value\":1}\n\n{\"key\":\"b\"}\n", "import", "-"), 2, "line 3");
        Assert.Equal("1", await Do("get", "a"));
        AssertOneLine(await RunWith("[1]", "import", "-"), 2, "one JSON object");
        AssertOneLine(await RunWith(await Do("get", "a", "--json"), "import", "-"), 2, "line 1 has more than");
        AssertOneLine(await RunWith("{\"key\":\"\\ud800\",\"value\":1}", "import", "-"), 2, "no text");
        AssertOneLine(await RunWith("{\"\\ud800\":1}", "import", "-"), 2, "no text");
        AssertOneLine(await Run("import", FileOf("missing")), 2, "missing");
        AssertOneLine(await Run("export", FileOf("missing/file")), 2, "missing");
    }

    [Fact]
    public async Task A_byte_order_mark_is_passed_over_and_excuses_nothing()
    {
        var file = FileOf("marked");
        await File.WriteAllBytesAsync(file, [.. "\uFEFF{\"a\":\"café\"}"u8]);
        await Do("import", file);
        await File.WriteAllBytesAsync(file, [.. "\uFEFF{\"a\":\"caf"u8, 0xE9, .. "\"}"u8]);

        AssertOneLine(await Run("import", file), 2, "no UTF-8");
        Assert.Equal("café", await Do("get", "a"));
    }

    [Theory]
    [InlineData("/dev/fd/1 >>")]
    [InlineData("/proc/self/fd/1 >>")]
    [InlineData("/dev/fd/3 3>>")]
    public async Task An_export_to_a_descriptor_keeps_what_its_file_has(string redirection)
    {
        await Do("set", "a", "1");
        var file = FileOf("file");
        await File.WriteAllTextAsync(file, "before\n");

        await using var advo = AdvoProcess.StartInShell(Variables, $"{AdvoProcess.CommandLine} export {redirection} {file}");

        Assert.Equal(0, (await advo.WaitAsync()).Code);
        Assert.Equal("before\n{\"key\":\"a\",\"value\":1}\n", await File.ReadAllTextAsync(file));
    }
}
