using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace AdvoCache.Client.Wire;

/// <summary>Frames text messages as a client must (RFC 6455, 5.2 and 5.3). Each has a mask of its own, but many are drawn at once: a draw costs more than a frame. For one sender at a time.</summary>
internal sealed class TextFrames
{
    internal const int MaxHeaderBytes = 14;

    private const int MasksOfDraw = 256;
    private const byte FinalText = 0x81;
    private const byte Masked = 0x80;
    private const byte LengthIn16Bits = 126;
    private const byte LengthIn64Bits = 127;

    private readonly uint[] _masks = new uint[MasksOfDraw];
    private int _masksLeft;

    /// <summary>Answers how many bytes that took.</summary>
    internal int Write(ReadOnlySpan<byte[]> messages, Span<byte> output)
    {
        var written = 0;
        foreach (var message in messages)
        {
            written += WriteStart(message.Length, output[written..]);
            written += WriteMasked(message, NextMask(), output[written..]);
        }
        return written;
    }

    private uint NextMask()
    {
        if (_masksLeft == 0)
        {
            RandomNumberGenerator.Fill(MemoryMarshal.AsBytes(_masks.AsSpan()));
            _masksLeft = _masks.Length;
        }
        return _masks[--_masksLeft];
    }

    private static int WriteStart(int length, Span<byte> output)
    {
        output[0] = FinalText;
        switch (length)
        {
            case < LengthIn16Bits:
                output[1] = (byte)(Masked | length);
                return 2;
            case <= ushort.MaxValue:
                output[1] = Masked | LengthIn16Bits;
                BinaryPrimitives.WriteUInt16BigEndian(output[2..], (ushort)length);
                return 2 + sizeof(ushort);
            default:
                output[1] = Masked | LengthIn64Bits;
                BinaryPrimitives.WriteInt64BigEndian(output[2..], length);
                return 2 + sizeof(long);
        }
    }

    private static int WriteMasked(ReadOnlySpan<byte> message, uint mask, Span<byte> output)
    {
        MemoryMarshal.Write(output, mask);
        var payload = output[sizeof(uint)..];
        var wide = Vector.AsVectorByte(new Vector<uint>(mask));
        var at = 0;
        for (; at <= message.Length - Vector<byte>.Count; at += Vector<byte>.Count)
            (new Vector<byte>(message[at..]) ^ wide).CopyTo(payload[at..]);
        for (; at < message.Length; at++)
            payload[at] = (byte)(message[at] ^ output[at % sizeof(uint)]);
        return sizeof(uint) + message.Length;
    }
}
