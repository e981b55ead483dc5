using System.CommandLine;
using System.Text;
using AdvoCache.Cli.Connection;
using AdvoCache.Cli.Files;
using AdvoCache.Cli.Output;

namespace AdvoCache.Cli.Commands;

/// <summary>"set": a value from the command line or the input.</summary>
internal static class SetCommand
{
    private const string FromInput = "-";
    private const char ByteOrderMark = '\uFEFF';

    public static Command Build(Calls calls)
    {
        var key = new Argument<string>("key");
        var value = new Argument<string>("value") { Description = "JSON, or else a string; - reads the input, without the line break at its end." };
        var isString = new Option<bool>("--string") { Arity = ArgumentArity.Zero, Description = "Take the value as a string, even if it reads as JSON, and the input to its last byte." };
        var options = new WriteOptions();
        var command = new Command("set", "Sets a key. Completes when a majority of the nodes has it.");
        command.Add(key);
        command.Add(value);
        command.Add(isString);
        options.AddTo(command);
        calls.Run(command, async call =>
        {
            var text = await ReadAsync(call, call.Value(value), call.Value(isString));
            var json = ToJson(text, call.Value(isString));
            var sheet = await call.SheetAsync(SheetUse.Create);
            var result = await sheet.SetRawAsync(call.Value(key), json, options.Read(call), call.Token);
            Writes.Report(call, call.Value(key), result);
            return ExitCode.Fine;
        });
        return command;
    }

    /// <summary>JSON if it is JSON; otherwise, or if so wanted, a string.</summary>
    internal static byte[] ToJson(string text, bool isString)
    {
        // Editors of Windows put a mark before JSON that is no part of it.
        var bytes = Encoding.UTF8.GetBytes(text.TrimStart(ByteOrderMark).Trim());
        return !isString && JsonText.IsJson(bytes) ? bytes : JsonText.OfString(text);
    }

    private static async Task<string> ReadAsync(Call call, string value, bool isString)
    {
        if (value != FromInput)
            return value;
        if (call.Session.IsShell)
            throw CommandException.Usage("the input of a shell is its commands: give the value itself");
        using var reader = new StreamReader(new StandardInput(), Utf8Text.Strict, detectEncodingFromByteOrderMarks: false);
        var text = await Utf8Text.ReadAsync(reader.ReadToEndAsync(call.Token));
        // What programs print ends with a line break that is not meant; who wants a string says what he means.
        return !isString && text.EndsWith('\n') ? text[..^1] : text;
    }
}
