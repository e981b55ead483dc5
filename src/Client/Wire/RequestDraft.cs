using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace AdvoCache.Client.Wire;

/// <summary>A request while it is written. Each thread uses its last one again, unless that has grown or was not brought to its end.</summary>
internal sealed class RequestDraft
{
    private const int KeptBytes = 16 * 1024;

    [ThreadStatic]
    private static RequestDraft? _spare;

    private readonly ArrayBufferWriter<byte> _bytes = new();

    private RequestDraft() => Json = new(_bytes, new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, SkipValidation = true });

    /// <summary>For the fields.</summary>
    internal Utf8JsonWriter Json { get; }

    internal int Length => _bytes.WrittenCount + Json.BytesPending;

    internal static RequestDraft Begin(string action)
    {
        (var draft, _spare) = (_spare ?? new(), null);
        draft._bytes.Clear();
        draft.Json.Reset();
        draft.Json.WriteStartObject();
        draft.Json.WriteString("action"u8, action);
        return draft;
    }

    /// <summary>The whole request, valid until this thread begins the next.</summary>
    internal ReadOnlySpan<byte> End()
    {
        Json.WriteEndObject();
        Json.Flush();
        if (_bytes.Capacity <= KeptBytes)
            _spare = this;
        return _bytes.WrittenSpan;
    }
}
