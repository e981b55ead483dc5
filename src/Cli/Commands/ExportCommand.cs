using System.CommandLine;
using AdvoCache.Cli.Output;
using AdvoCache.Client;

namespace AdvoCache.Cli.Commands;

/// <summary>"export": the content at one moment, in a form that "import" reads.</summary>
internal static class ExportCommand
{
    private const string ToOutput = "-";
    private const string PartSuffix = ".part";
    private const int BufferBytes = 64 * 1024;

    public static Command Build(Calls calls)
    {
        var file = new Argument<string>("file") { Description = "Where to write; - is the output.", DefaultValueFactory = _ => ToOutput };
        var asObject = new Option<bool>("--object") { Arity = ArgumentArity.Zero, Description = "Write one JSON object instead of a line for each entry." };
        var withTtl = new Option<bool>("--with-ttl") { Arity = ArgumentArity.Zero, Description = "Also write how long each lives on, for the import to take up." };
        var prefix = new Option<string?>("--prefix") { Description = "Only keys that begin so.", HelpName = "text" };
        var command = new Command(
            "export",
            "Writes all entries as they are at one moment, the least recently used first, so that an import leaves them as hot as they were.");
        command.Add(file);
        command.Add(asObject);
        command.Add(withTtl);
        command.Add(prefix);
        calls.Run(command, async call =>
        {
            if (call.Value(asObject) && call.Value(withTtl))
                throw CommandException.Usage("--with-ttl goes with lines, not with --object");
            var entries = await DumpCommand.EntriesAsync(call, call.Value(prefix));
            entries.Reverse();
            // Taken for a file, the output would get the report among the entries.
            var target = call.Value(file) is "/dev/stdout" or "/dev/fd/1" or "/proc/self/fd/1" ? ToOutput : call.Value(file);
            await WriteAsync(call, target, new(call.Value(asObject), call.Value(withTtl)), entries);
            Report(call, target, entries.Count);
            return ExitCode.Fine;
        });
        return command;
    }

    private static async Task WriteAsync(Call call, string file, Form form, IReadOnlyList<SheetEntry> entries)
    {
        // The system opens a pipe when somebody reads it, and cannot be called off.
        if (await Task.Run(() => OpenIfNoFile(file), CancellationToken.None).WaitAsync(call.Token) is { } output)
        {
            await using (output)
                await WriteAsync(call, output, form, entries);
            return;
        }
        // Who reads the file sees all of it or the one before.
        var target = TargetOf(file);
        var part = $"{target}.{Guid.NewGuid():N}{PartSuffix}";
        var stream = new FileStream(part, FileMode.CreateNew, FileAccess.Write, FileShare.None, BufferBytes, useAsync: true);
        try
        {
            await using (stream)
            {
                if (!OperatingSystem.IsWindows() && File.Exists(target))
                    File.SetUnixFileMode(stream.SafeFileHandle, File.GetUnixFileMode(target));
                await WriteAsync(call, stream, form, entries);
            }
            File.Move(part, target, overwrite: true);
        }
        catch
        {
            File.Delete(part);
            throw;
        }
    }

    private static string TargetOf(string file) => new FileInfo(file) is { LinkTarget: not null } link ? link.ResolveLinkTarget(returnFinalTarget: true)?.FullName ?? file : file;

    /// <summary>Opens what takes the output and must not be replaced: a device, a pipe, another process. Null: it is a file, or will be one.</summary>
    private static Stream? OpenIfNoFile(string file)
    {
        if (file == ToOutput)
            return new BufferedStream(StandardOutput.Open(), BufferBytes);
        var target = TargetOf(file);
        var isDevice = IsDevice(file) || IsDevice(target);
        // A pipe looks like an empty file until it is opened.
        if (!isDevice && new FileInfo(target) is not { Exists: true, Length: 0 })
            return null;
        var stream = new FileStream(file, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, BufferBytes);
        // A file behind a descriptor, as with "/dev/fd/3 3>> file", is opened anew and at its beginning.
        if (stream.CanSeek)
            stream.Seek(0, SeekOrigin.End);
        if (isDevice || !stream.CanSeek)
            return stream;
        stream.Dispose();
        return null;
    }

    private static bool IsDevice(string file) => !OperatingSystem.IsWindows() && Path.GetFullPath(file) is var path
        && (path.StartsWith("/dev/", StringComparison.Ordinal) || path.StartsWith("/proc/", StringComparison.Ordinal))
        && !path.StartsWith("/dev/shm/", StringComparison.Ordinal);

    private static Task<bool> WriteAsync(Call call, Stream output, Form form, IReadOnlyList<SheetEntry> entries)
        => call.Printer.WithProgressAsync("exporting", entries.Count, async tell =>
        {
            if (form.IsObject)
            {
                var whole = JsonText.Write(json =>
                {
                    json.WriteStartObject();
                    DumpCommand.WriteEntries(json, entries);
                    json.WriteEndObject();
                });
                // All on one line, keys called "key" and "value" would read as an entry.
                await output.WriteAsync((byte[])[.. "{\n"u8, .. whole.AsSpan(1), (byte)'\n'], call.Token);
                return true;
            }
            for (var i = 0; i < entries.Count; i++)
            {
                await output.WriteAsync(LineOf(entries[i], form.HasTtl), call.Token);
                tell(i + 1);
            }
            return true;
        });

    private static byte[] LineOf(SheetEntry entry, bool withTtl) =>
    [
        .. JsonText.Write(json =>
        {
            json.WriteStartObject();
            json.WriteString("key", entry.Key);
            json.WritePropertyName("value");
            JsonText.WriteValue(json, entry.Json.Span);
            if (withTtl)
                json.WriteNumber("ttlMs", Math.Max(1, (long)entry.TimeToLive.TotalMilliseconds));
            json.WriteEndObject();
        }),
        (byte)'\n',
    ];

    private static void Report(Call call, string file, int count)
    {
        if (file == ToOutput)
        {
            call.Printer.Note($"exported {count}");
        }
        else if (call.Printer.IsJson)
        {
            call.Printer.Json(json =>
            {
                json.WriteString("file", file);
                json.WriteNumber("entries", count);
            });
        }
        else
        {
            call.Printer.Line($"exported {count}");
        }
    }

    private readonly record struct Form(bool IsObject, bool HasTtl);
}
