using System.Buffers.Binary;

namespace AdvoCache.Host.Frames;

/// <summary>What a frame is (RFC 6455, section 11.8).</summary>
internal enum Opcode : byte
{
    Continuation = 0,
    Text = 1,
    Binary = 2,
    Close = 8,
    Ping = 9,
    Pong = 10,
}

/// <summary>A server's frame header (RFC 6455, section 5.2): not masked, so a frame is the same for every client.</summary>
internal static class FrameHeader
{
    internal const int MaxBytes = 10;

    /// <summary>In the first byte of a frame, a client's too: its message ends with it.</summary>
    internal const byte LastBit = 0x80;

    /// <summary>Writes the header of a frame with so many bytes behind it; answers how long it is.</summary>
    internal static int Format(Span<byte> header, Opcode opcode, int length, bool isLast = true)
    {
        header[0] = (byte)((isLast ? LastBit : 0) | (int)opcode);
        switch (length)
        {
            case < 126:
                header[1] = (byte)length;
                return 2;
            case <= ushort.MaxValue:
                header[1] = 126;
                BinaryPrimitives.WriteUInt16BigEndian(header[2..], (ushort)length);
                return 4;
            default:
                header[1] = 127;
                BinaryPrimitives.WriteUInt64BigEndian(header[2..], (ulong)length);
                return MaxBytes;
        }
    }

    /// <summary>Writes a whole message, header and payload, and answers how many bytes that took.</summary>
    internal static int Frame(Span<byte> frame, Opcode opcode, ReadOnlySpan<byte> payload)
    {
        var header = Format(frame, opcode, payload.Length);
        payload.CopyTo(frame[header..]);
        return header + payload.Length;
    }
}
