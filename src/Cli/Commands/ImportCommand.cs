using System.CommandLine;
using AdvoCache.Cli.Connection;
using AdvoCache.Cli.Files;
using AdvoCache.Client;

namespace AdvoCache.Cli.Commands;

/// <summary>"import": sets what a file or the input has, many at a time.</summary>
internal static class ImportCommand
{
    private const string FromInput = "-";
    private const int BufferBytes = 64 * 1024;

    /// <summary>Half of what a node lets one connection have under way: it never has to stop reading.</summary>
    private const int MaxUnderWay = 512;

    /// <summary>More would wait in line for longer than a request may take, where the line is slow.</summary>
    private const int MaxBytesUnderWay = 1024 * 1024;

    public static Command Build(Calls calls)
    {
        var file = new Argument<string>("file") { Description = "Lines of {\"key\":…,\"value\":…}, or one JSON object; - reads the input." };
        var options = new WriteOptions();
        var command = new Command("import", "Sets all keys of a file, in its order, and reports how many. What the sheet has besides stays. Run again, it sets the same again.");
        command.Add(file);
        options.AddTo(command, withCondition: false);
        calls.Run(command, async call =>
        {
            var input = Open(call, call.Value(file));
            await using (input)
                return await RunAsync(call, input, options.Read(call));
        });
        return command;
    }

    private static Stream Open(Call call, string file)
    {
        if (file != FromInput)
            return new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.Read, BufferBytes, useAsync: true);
        return call.Session.IsShell ? throw CommandException.Usage("the input of a shell is its commands: name a file") : new StandardInput();
    }

    private static async Task<int> RunAsync(Call call, Stream input, SetOptions options)
    {
        var sheet = await call.SheetAsync(SheetUse.Create);
        var import = new Import(sheet, options);
        CommandException? broken = null;
        await call.Printer.WithProgressAsync<bool>("importing", input.CanSeek ? input.Length : null, async tell =>
        {
            try
            {
                await foreach (var entry in EntryReader.ReadAsync(input, call.Token))
                {
                    await import.AddAsync(entry, call.Token);
                    if (input.CanSeek)
                        tell(input.Position);
                }
            }
            catch (CommandException malformed)
            {
                broken = malformed;
            }
            await import.FinishAsync(call.Token);
            return true;
        });
        Report(call, import);
        if (broken is not null)
            throw new CommandException(broken.ExitCode, broken.Code, broken.Message, broken);
        if (import.Failure is { } failure)
        {
            var unsure = import.Unsure > 0 ? $" ({import.Unsure} of them may have been)" : "";
            throw new CommandException(
                failure is AdvoCacheException refused ? ExitCode.Of(refused.Code) : ExitCode.Usage,
                "incomplete", $"{import.Failed} entries were not set{unsure}: {failure.Message}", failure);
        }
        await WarnAsync(call, sheet, import.Written);
        return ExitCode.Fine;
    }

    private static void Report(Call call, Import import)
    {
        if (!call.Printer.IsJson)
        {
            call.Printer.Line($"set {import.Written} of {import.Read}");
            return;
        }
        call.Printer.Json(json =>
        {
            json.WriteNumber("read", import.Read);
            json.WriteNumber("set", import.Written);
            json.WriteNumber("failed", import.Failed);
        });
    }

    private static async Task WarnAsync(Call call, AdvoCacheClient sheet, long written)
    {
        var stats = await sheet.StatsAsync(call.Token);
        if (written > stats.Capacity)
            call.Printer.Warn($"the sheet holds {stats.Capacity} entries: the first ones made room for the last");
        if (written > 0 && stats.Collaborators <= 1)
            call.Printer.Warn("nobody else has the sheet open: it ends soon (ADVO_SHEET_LINGER_SECONDS) unless somebody opens it");
    }

    /// <summary>Writes under way, all on one connection and so in their order.</summary>
    private sealed class Import(AdvoCacheClient sheet, SetOptions options)
    {
        private readonly Queue<(Task Setting, int Bytes)> _underWay = [];
        private long _bytesUnderWay;

        public long Read { get; private set; }

        public long Written { get; private set; }

        public long Failed { get; private set; }

        /// <summary>Those among the failed that may have been set, or still may.</summary>
        public long Unsure { get; private set; }

        /// <summary>Why the first that failed did.</summary>
        public Exception? Failure { get; private set; }

        public async Task AddAsync(Entry entry, CancellationToken token)
        {
            while (_underWay.Count >= MaxUnderWay || (_underWay.Count > 0 && _bytesUnderWay + entry.Json.Length > MaxBytesUnderWay))
                await SettleOldestAsync(token);
            Read++;
            _bytesUnderWay += entry.Json.Length;
            _underWay.Enqueue((sheet.SetRawAsync(entry.Key, entry.Json, options with { TimeToLive = options.TimeToLive ?? entry.TimeToLive }, CancellationToken.None), entry.Json.Length));
        }

        public async Task FinishAsync(CancellationToken token)
        {
            while (_underWay.Count > 0)
                await SettleOldestAsync(token);
        }

        private async Task SettleOldestAsync(CancellationToken token)
        {
            var (setting, bytes) = _underWay.Peek();
            try
            {
                await setting.WaitAsync(token);
                Written++;
            }
            catch (Exception refused) when (refused is AdvoCacheException or ArgumentException)
            {
                Failure ??= refused;
                Failed++;
                if (refused is AdvoCacheException { Maybe: true })
                    Unsure++;
            }
            _underWay.Dequeue();
            _bytesUnderWay -= bytes;
        }
    }
}
