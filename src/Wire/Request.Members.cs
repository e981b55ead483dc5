using System.Buffers.Text;

namespace AdvoCache.Wire;

/// <content>
/// Walks the message and fills the request. A wrong type is only noted, never acted on here: the rest must still be read, since
/// a message that is not JSON at all is that before anything else. Each <c>json</c> is one well-formed value, so its first byte tells its type.
/// </content>
public sealed partial class Request
{
    /// False when the message is not one well-formed object (or null).
    private bool TryReadMessage(ReadOnlyMemory<byte> frame)
    {
        var message = frame.Span;
        var start = JsonSyntax.SkipSpace(message, 0);
        var end = JsonSyntax.Peek(message, start) switch
        {
            (byte)'{' => ReadMembers(frame, start),
            (byte)'n' => JsonSyntax.SkipValue(message, start, MaxDepth),
            _ => JsonSyntax.Broken,
        };
        return JsonSyntax.SkipSpace(message, end) == message.Length;
    }

    private int ReadMembers(ReadOnlyMemory<byte> frame, int start)
    {
        var members = new JsonItems(frame.Span, start, MaxDepth);
        while (members.MoveNext()) ReadMember(RequestFields.Named(members.Name), frame[members.Value]);
        return members.End;
    }

    private void ReadMember(RequestField field, ReadOnlyMemory<byte> json)
    {
        if (json.Span[0] == 'n')
        {
            // Null leaves a field as it is, as in Go; a value is set to it.
            if (field == RequestField.Value) Value = default;
            return;
        }
        switch (field)
        {
            case RequestField.Action: ActionText = ReadText(json); break;
            case RequestField.Sheet: Sheet = ReadText(json); break;
            case RequestField.Password: Password = ReadText(json); break;
            case RequestField.Key: Key = ReadText(json); break;
            case RequestField.Value: Value = json; break;
            case RequestField.Ttl: TtlSeconds = ReadInteger(json); break;
            case RequestField.Prefix: Prefix = ReadText(json); break;
            case RequestField.Suffix: Suffix = ReadText(json); break;
            case RequestField.Jitter: Jitter = ReadBoolean(json); break;
            case RequestField.InstanceId: InstanceId = ReadText(json); break;
            case RequestField.StartedAt: StartedAt = ReadText(json); break;
            case RequestField.LockTtl: LockTtlSeconds = ReadInteger(json); break;
            case RequestField.Id: Id = ReadId(json); break;
            case RequestField.Token: Token = ReadText(json, "token must be a string"); break;
            case RequestField.IfVersion: IfVersion = ReadInteger(json, "if_version must be an integer"); break;
            case RequestField.Fence: ReadFence(json); break;
            case RequestField.WaitMs: WaitMs = ReadInteger(json, "wait_ms must be an integer"); break;
            case RequestField.Since: Since = ReadInteger(json, "since must be an integer"); break;
            case RequestField.Epoch: Epoch = ReadText(json, "epoch must be a string"); break;
            case RequestField.Replaces: Replaces = ReadText(json, "replaces must be a string"); break;
            case RequestField.Consistency: ReadConsistency(json); break;
            case RequestField.Keys: ReadTouchKeys(json); break;
            case RequestField.IfToken: IfToken = ReadInteger(json, "if_token must be an integer"); break;
            case RequestField.By: By = ReadInteger(json, "by must be an integer"); break;
            case RequestField.WithTtl: WithTtl = ReadBoolean(json, "with_ttl must be true or false"); break;
            case RequestField.Subscribe: Subscribe = ReadBoolean(json, "subscribe must be true or false"); break;
            case RequestField.Create: Create = ReadBoolean(json, "create must be true or false"); break;
            case RequestField.Batches: Batches = ReadBoolean(json, "batches must be true or false"); break;
            case RequestField.Linger: Linger = ReadBoolean(json, "linger must be true or false"); break;
            default: break;
        }
    }

    /// <param name="json">The member's value.</param>
    /// <param name="problem">What to answer when it is wrong; none for the original fields, where wrong means invalid JSON.</param>
    private ReadOnlyMemory<byte> ReadText(ReadOnlyMemory<byte> json, string? problem = null)
    {
        if (!TryReadText(json, out var text)) Refuse(problem);
        return text;
    }

    private long ReadInteger(ReadOnlyMemory<byte> json, string? problem = null)
    {
        if (!TryReadInteger(json.Span, out var integer)) Refuse(problem);
        return integer;
    }

    private bool ReadBoolean(ReadOnlyMemory<byte> json, string? problem = null)
    {
        if (json.Span[0] is not ((byte)'t' or (byte)'f')) Refuse(problem);
        return json.Span[0] == 't';
    }

    /// Gives it as plain text if it is a string of whole characters.
    private bool TryReadText(ReadOnlyMemory<byte> json, out ReadOnlyMemory<byte> text)
    {
        text = default;
        var quoted = json.Span;
        if (quoted[0] != '"') return false;
        text = json[1..^1];
        if (!quoted.Contains((byte)'\\')) return true;
        var plain = _scratch.Take(text.Length);
        var whole = JsonUnescape.TryUnescape(text.Span, plain.Span, out var length);
        text = plain[..length];
        return whole;
    }

    /// Gives it if it is an integer literal that fits: not 1.0, not 1e2, not "1".
    private static bool TryReadInteger(ReadOnlySpan<byte> json, out long integer)
    {
        if (Utf8Parser.TryParse(json, out integer, out var length) && length == json.Length) return true;
        integer = 0;
        return false;
    }

    private void Refuse(string? problem)
    {
        if (problem is null) _wrongType = true;
        else Problem ??= problem;
    }
}
