using System.Buffers;
using AdvoCache.Core;

namespace AdvoCache.Host.Connections;

/// <summary>JSON with a long value in it, which is taken part by part from where the store has it: a slow client holds no copy of the whole (docs/adr/0079).</summary>
/// <param name="content">Lent until the last part is written.</param>
/// <param name="loan">Is returned then; none if the caller does that.</param>
internal sealed class LongValue(KeyAndValue content, Loan? loan = null) : IDeferredMessage
{
    /// <summary>A value of more bytes is long, and so many go into a part.</summary>
    internal const int SliceBytes = 64 * 1024;

    private int _written;

    /// <summary>No JSON has this byte.</summary>
    internal static ReadOnlySpan<byte> Placeholder => [0];

    /// <summary>Takes the JSON before the first part is written, with the <see cref="Placeholder"/> for the value.</summary>
    internal ArrayBufferWriter<byte> Template { get; } = new();

    public bool WritePart(ArrayBufferWriter<byte> output)
    {
        var template = Template.WrittenSpan;
        var place = template.LastIndexOf(Placeholder);
        if (_written == 0)
            output.Write(template[..place]);
        var slice = content.Value.Slice(_written, Math.Min(SliceBytes, content.Value.Length - _written));
        output.Write(slice);
        _written += slice.Length;
        if (_written < content.Value.Length)
            return true;
        output.Write(template[(place + Placeholder.Length)..]);
        loan?.Return();
        return false;
    }
}
