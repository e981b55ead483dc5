using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using AdvoCache.Cli.Commands;
using AdvoCache.Cli.Output;

namespace AdvoCache.Cli.Files;

/// <summary>
/// Reads entries from text in either of two forms: lines of {"key":…,"value":…}, with "ttlMs" or without, one at a time, or one JSON object of all keys, as a whole.
/// A text whose first line is an entry has the first form. Values stay as they are written.
/// </summary>
internal static class EntryReader
{
    private const string KeyField = "key";
    private const string ValueField = "value";
    private const string TtlField = "ttlMs";
    private static readonly JsonDocumentOptions Deep = new() { MaxDepth = JsonText.MaxDepth };

    /// <exception cref="CommandException">The text has neither form.</exception>
    public static async IAsyncEnumerable<Entry> ReadAsync(Stream input, [EnumeratorCancellation] CancellationToken token = default)
    {
        using var reader = new StreamReader(input, Utf8Text.StrictBehindMark, detectEncodingFromByteOrderMarks: false, leaveOpen: true);
        var (number, entries) = (0, 0);
        while (await Utf8Text.ReadAsync(reader.ReadLineAsync(token).AsTask()) is { } line)
        {
            number++;
            if (string.IsNullOrWhiteSpace(line))
                continue;
            if (TryRead(line, number) is { } entry)
            {
                entries++;
                yield return entry;
                continue;
            }
            if (entries > 0)
                throw CommandException.Usage($"line {number} is not {{\"key\":…,\"value\":…}}");
            foreach (var member in ReadObject(line + "\n" + await Utf8Text.ReadAsync(reader.ReadToEndAsync(token))))
                yield return member;
        }
    }

    private static Entry? TryRead(string line, int number)
    {
        try
        {
            using var document = JsonDocument.Parse(line, Deep);
            var root = document.RootElement;
            if (root.ValueKind != JsonValueKind.Object || !root.TryGetProperty(KeyField, out var key) || key.ValueKind != JsonValueKind.String
                || !root.TryGetProperty(ValueField, out var value))
                return null;
            var ttl = root.TryGetProperty(TtlField, out var ttlMs) && ttlMs.ValueKind == JsonValueKind.Number && ttlMs.TryGetInt64(out var ms) && ms > 0
                ? TimeSpan.FromMilliseconds(Math.Min(ms, Durations.Longest.TotalMilliseconds))
                : default(TimeSpan?);
            // What "get --json" prints, or an object of all keys that happens to have these two.
            if (root.GetPropertyCount() > (ttl is null ? 2 : 3))
                throw CommandException.Usage($"line {number} has more than {{\"key\":…,\"value\":…,\"{TtlField}\":…}}; if each of its fields is a key, break the line behind the first brace");
            return new(key.GetString() ?? "", Encoding.UTF8.GetBytes(value.GetRawText()), ttl);
        }
        catch (JsonException)
        {
            return null;
        }
        catch (InvalidOperationException broken)
        {
            throw NoText(broken);
        }
    }

    private static List<Entry> ReadObject(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text, Deep);
            if (document.RootElement.ValueKind == JsonValueKind.Object)
                return [.. document.RootElement.EnumerateObject().Select(static member => new Entry(member.Name, Encoding.UTF8.GetBytes(member.Value.GetRawText())))];
        }
        catch (JsonException)
        {
            // Said below.
        }
        catch (InvalidOperationException broken)
        {
            throw NoText(broken);
        }
        throw CommandException.Usage("the input is neither lines of {\"key\":…,\"value\":…} nor one JSON object");
    }

    private static CommandException NoText(InvalidOperationException broken)
        => new(ExitCode.Usage, "usage", "a key has half a surrogate pair, which is legal in JSON but no text", broken);
}
