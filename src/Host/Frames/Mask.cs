using System.Buffers.Binary;
using System.Numerics;

namespace AdvoCache.Host.Frames;

/// <summary>What a client's payload is masked with (RFC 6455, section 5.3), from the byte on that comes next.</summary>
/// <param name="Key">Its four bytes, the next one lowest.</param>
internal readonly record struct Mask(uint Key)
{
    internal const int Bytes = 4;

    /// <summary>Takes the mask off the next bytes, where they lie; answers the mask of those behind them.</summary>
    internal Mask Remove(Span<byte> payload)
    {
        var next = new Mask(BitOperations.RotateRight(Key, 8 * (payload.Length % Bytes)));
        var key = Vector.AsVectorByte(new Vector<uint>(Key));
        for (; payload.Length >= Vector<byte>.Count; payload = payload[Vector<byte>.Count..])
            (new Vector<byte>(payload) ^ key).CopyTo(payload);
        for (; payload.Length >= Bytes; payload = payload[Bytes..])
            BinaryPrimitives.WriteUInt32LittleEndian(payload, BinaryPrimitives.ReadUInt32LittleEndian(payload) ^ Key);
        for (var at = 0; at < payload.Length; at++)
            payload[at] ^= (byte)(Key >> (8 * at));
        return next;
    }
}
