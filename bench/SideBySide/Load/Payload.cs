using System.Buffers.Text;
using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace AdvoCache.Bench.Load;

/// <summary>
/// A value of a given size: a text, or a JSON object. A text begins with the time at which it was sent, in digits of fixed number, so that
/// whoever hears it knows how long it took.
/// </summary>
internal sealed class Payload
{
    private const int Digits = 19;
    private static readonly byte[] Mark = "t="u8.ToArray();

    private readonly byte[] _value;

    internal Payload(int bytes)
    {
        _value = new byte[bytes];
        _value.AsSpan().Fill((byte)'x');
        Mark.CopyTo(_value, 0);
        _value.AsSpan(Mark.Length, Digits).Fill((byte)'0');
    }

    private Payload(byte[] value) => _value = value;

    internal int Length => _value.Length;

    internal ReadOnlySpan<byte> Plain => _value;

    /// <summary>An object of short members of all types, which a server that checks JSON has to walk through. It has no room for a time.</summary>
    internal static Payload Object(int bytes)
    {
        const string Last = "\"rest\":\"\"}";
        var json = new StringBuilder("{");
        for (var number = 0; Member(number) is var member && json.Length + member.Length + Last.Length <= bytes; number++)
            json.Append(member);
        json.Append(Last);
        return new(Encoding.ASCII.GetBytes(json.Insert(json.Length - 2, "x", bytes - json.Length).ToString()));

        static string Member(int number) => $"\"field{number}\":" + (number % 5) switch
        {
            0 => $"{number * 4_711},",
            1 => "\"Ada Lovelace\",",
            2 => "true,",
            3 => "[\"new\",\"sale\"],",
            _ => "{\"eur\":19.99,\"was\":null},",
        };
    }

    /// <summary>Whether a value is JSON as it stands; a text needs quotes for that.</summary>
    internal static bool IsObject(ReadOnlySpan<byte> value) => value[0] == '{';

    internal ReadOnlySpan<byte> SentAt(long timestamp)
    {
        var digits = Encoding.ASCII.GetBytes(timestamp.ToString("D19", CultureInfo.InvariantCulture));
        digits.CopyTo(_value, Mark.Length);
        return _value;
    }

    /// <summary>How long ago the value in a message was sent, in timestamp ticks; negative: the message has no value.</summary>
    internal static long Age(ReadOnlySpan<byte> message)
    {
        var at = message.IndexOf(Mark);
        return at >= 0 && Utf8Parser.TryParse(message.Slice(at + Mark.Length, Digits), out long sent, out _) ? Stopwatch.GetTimestamp() - sent : -1;
    }
}
