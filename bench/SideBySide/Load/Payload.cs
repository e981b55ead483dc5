using System.Buffers.Binary;
using System.Text;

namespace AdvoCache.Bench.Load;

/// <summary>
/// A value of a given size: a text, or a JSON object. A text begins with the time at which it was sent, so that
/// whoever hears it knows how long it took.
/// </summary>
/// <remarks>
/// The time is a mark and 16 letters from a to p: the lower halves of its bytes, then the upper ones. To parse decimal digits took a sixth of a busy subscriber's time.
/// </remarks>
internal sealed class Payload
{
    private const byte Mark = (byte)'=';
    private const long HalfBytes = 0x0F0F_0F0F_0F0F_0F0F;
    private const long AllA = 0x6161_6161_6161_6161;

    private readonly byte[] _value;

    internal Payload(int bytes)
    {
        _value = new byte[bytes];
        _value.AsSpan().Fill((byte)'x');
        _value[0] = Mark;
        SentAt(0);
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
        var time = _value.AsSpan(1);
        BinaryPrimitives.WriteInt64LittleEndian(time, AllA + (timestamp & HalfBytes));
        BinaryPrimitives.WriteInt64LittleEndian(time[sizeof(long)..], AllA + ((timestamp >> 4) & HalfBytes));
        return _value;
    }

    /// <summary>The timestamp at which the value in a message was sent. False: the message has no value.</summary>
    internal static bool TryReadTime(ReadOnlySpan<byte> message, out long timestamp)
    {
        // A binary protocol may have the mark elsewhere too.
        while (message.IndexOf(Mark) is >= 0 and var at && (message = message[(at + 1)..]).Length >= 2 * sizeof(long))
        {
            var lower = BinaryPrimitives.ReadInt64LittleEndian(message) - AllA;
            var upper = BinaryPrimitives.ReadInt64LittleEndian(message[sizeof(long)..]) - AllA;
            timestamp = lower | (upper << 4);
            if (((lower | upper) & ~HalfBytes) == 0)
                return true;
        }
        timestamp = 0;
        return false;
    }
}
