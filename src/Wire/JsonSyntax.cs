using System.Buffers;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace AdvoCache.Wire;

/// <summary>
/// Steps over JSON as RFC 8259 has it, and makes nothing of it (docs/adr/0068). Whether the bytes are UTF-8 is for the caller to check.
/// Invariant: each step gives the position behind what it stepped over, or <see cref="Broken"/>; none throws, and no step leads away from that.
/// </summary>
internal static class JsonSyntax
{
    /// <summary>In place of a position: what was there is not well-formed.</summary>
    internal const int Broken = -1;

    private const byte Space = (byte)' ';

    /// <summary>What a string may not hold as it is.</summary>
    internal static readonly SearchValues<byte> NotPlain = SearchValues.Create(
    [
        0x00, 0x01, 0x02, 0x03, 0x04, 0x05, 0x06, 0x07, 0x08, 0x09, 0x0A, 0x0B, 0x0C, 0x0D, 0x0E, 0x0F,
        0x10, 0x11, 0x12, 0x13, 0x14, 0x15, 0x16, 0x17, 0x18, 0x19, 0x1A, 0x1B, 0x1C, 0x1D, 0x1E, 0x1F,
        (byte)'"', (byte)'\\',
    ]);

    /// <summary>The byte at a position; zero, which JSON has nowhere, past the end and at <see cref="Broken"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static byte Peek(ReadOnlySpan<byte> json, int at) => (uint)at < (uint)json.Length ? json[at] : (byte)0;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static int SkipSpace(ReadOnlySpan<byte> json, int at)
    {
        while (Peek(json, at) is <= Space and (Space or (byte)'\n' or (byte)'\r' or (byte)'\t')) at++;
        return at;
    }

    /// <summary>Any value, with at most <paramref name="maxDepth"/> objects and arrays in each other.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static int SkipValue(ReadOnlySpan<byte> json, int at, int maxDepth) => Peek(json, at) switch
    {
        (byte)'"' => SkipString(json, at),
        (byte)'{' or (byte)'[' => maxDepth > 0 ? SkipItems(json, at, maxDepth) : Broken,
        (byte)'t' => SkipWord(json, at, "true"u8),
        (byte)'f' => SkipWord(json, at, "false"u8),
        (byte)'n' => SkipWord(json, at, "null"u8),
        _ => SkipNumber(json, at),
    };

    /// <summary>Half of a surrogate pair is well-formed.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal static int SkipString(ReadOnlySpan<byte> json, int at)
    {
        if (Peek(json, at) != '"') return Broken;
        at = SkipPlainText(json, at + 1);
        return Peek(json, at) == '"' ? at + 1 : SkipEscapedText(json, at);
    }

    private static int SkipItems(ReadOnlySpan<byte> json, int at, int maxDepth)
    {
        var items = new JsonItems(json, at, maxDepth);
        while (items.MoveNext())
        {
        }
        return items.End;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int SkipWord(ReadOnlySpan<byte> json, int at, ReadOnlySpan<byte> word) => json[at..].StartsWith(word) ? at + word.Length : Broken;

    private static int SkipNumber(ReadOnlySpan<byte> json, int at)
    {
        if (Peek(json, at) == '-') at++;
        at = Peek(json, at) == '0' ? at + 1 : SkipDigits(json, at);
        if (Peek(json, at) == '.') at = SkipDigits(json, at + 1);
        if (Peek(json, at) is (byte)'e' or (byte)'E') at = SkipDigits(json, Peek(json, at + 1) is (byte)'+' or (byte)'-' ? at + 2 : at + 1);
        return at;
    }

    /// One at least.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int SkipDigits(ReadOnlySpan<byte> json, int at)
    {
        var first = at;
        while (char.IsAsciiDigit((char)Peek(json, at))) at++;
        return at > first ? at : Broken;
    }

    /// Up to one of <see cref="NotPlain"/>. Most strings end within the first vector, which takes less time than a call of IndexOfAny.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int SkipPlainText(ReadOnlySpan<byte> json, int at)
    {
        var rest = json[at..];
        if (rest.Length >= Vector128<byte>.Count)
        {
            var bytes = Vector128.Create(rest);
            var stops = Vector128.Equals(bytes, Vector128.Create((byte)'"'))
                | Vector128.Equals(bytes, Vector128.Create((byte)'\\'))
                | Vector128.LessThan(bytes, Vector128.Create(Space));
            if (stops.ExtractMostSignificantBits() is not 0 and var places) return at + BitOperations.TrailingZeroCount(places);
        }
        return rest.IndexOfAny(NotPlain) is >= 0 and var length ? at + length : Broken;
    }

    /// The rest of a string, from where its plain text has stopped.
    private static int SkipEscapedText(ReadOnlySpan<byte> json, int at)
    {
        while (Peek(json, at) == '\\')
        {
            var length = EscapeLength(json[at..]);
            if (length == 0) return Broken;
            at = SkipPlainText(json, at + length);
        }
        return Peek(json, at) == '"' ? at + 1 : Broken;
    }

    /// Zero: it is none.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int EscapeLength(ReadOnlySpan<byte> escape) => escape switch
    {
        [_, (byte)'"' or (byte)'\\' or (byte)'/' or (byte)'b' or (byte)'f' or (byte)'n' or (byte)'r' or (byte)'t', ..] => 2,
        [_, (byte)'u', var a, var b, var c, var d, ..] when IsHex(a) && IsHex(b) && IsHex(c) && IsHex(d) => 6,
        _ => 0,
    };

    private static bool IsHex(byte digit) => char.IsAsciiHexDigit((char)digit);
}
