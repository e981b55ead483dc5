using System.Buffers;
using System.Buffers.Binary;
using AdvoCache.Core;

namespace AdvoCache.Log;

/// <summary>
/// The stored form of a snapshot: a header with the Raft index and term, then the blocks of the state image, each with its length and CRC-32C.
/// </summary>
internal static class SnapshotFormat
{
    internal const int HeaderBytes = 8 + 8 + 8 + 4;
    internal const int CheckedAtOnceBytes = 64 * 1024;
    private const int BlockHeaderBytes = 8;
    private const int MaxBlockBytes = 256 * 1024 * 1024;
    private const ulong Magic = 0x01_50414e53_4f56_44UL; // "DVO SNAP", form 1

    internal static void WriteHeader(Stream output, long entry, long term) => output.Write(Header(entry, term));

    internal static byte[] Header(long entry, long term)
    {
        var header = new byte[HeaderBytes];
        BinaryPrimitives.WriteUInt64LittleEndian(header, Magic);
        BinaryPrimitives.WriteInt64LittleEndian(header.AsSpan(8), entry);
        BinaryPrimitives.WriteInt64LittleEndian(header.AsSpan(16), term);
        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(24), Crc32C.Of(header.AsSpan(0, 24)));
        return header;
    }

    internal static void WriteBlock(Stream output, ReadOnlySpan<byte> block)
    {
        Span<byte> header = stackalloc byte[BlockHeaderBytes];
        BinaryPrimitives.WriteInt32LittleEndian(header, block.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(header[4..], Crc32C.Of(block));
        output.Write(header);
        output.Write(block);
    }

    /// <summary>Reads a whole snapshot; null when it is damaged, cut off or of another form.</summary>
    internal static LoadedSnapshot? Read(Stream input)
    {
        if (ReadHeader(input) is not var (entry, term))
            return null;
        var loader = new StateImageLoader();
        var buffer = new ArrayBufferWriter<byte>();
        var maxBlockBytes = Math.Min(MaxBlockBytes, input.Length);
        while (ReadBlockHeader(input) is var (length, crc))
        {
            if (length < 1 || length > maxBlockBytes)
                return null;
            var block = buffer.GetMemory(length)[..length];
            if (!TryFill(input, block.Span) || Crc32C.Of(block.Span) != crc || !loader.TryAdd(block))
                return null;
        }
        return loader.Finish() is { } store ? new(store, entry, term) : null;
    }

    /// <summary>Takes little memory, whatever a damaged length says. It builds no state, so it does not notice a cut between two blocks.</summary>
    internal static bool HasValidChecksums(Stream input)
    {
        if (ReadHeader(input) is null)
            return false;
        var buffer = new byte[CheckedAtOnceBytes];
        while (ReadBlockHeader(input) is var (length, crc))
        {
            var found = 0u;
            for (var left = length; left > 0; left -= buffer.Length)
            {
                var piece = buffer.AsSpan(0, Math.Min(left, buffer.Length));
                if (!TryFill(input, piece))
                    return false;
                found = Crc32C.Of(piece, found);
            }
            if (length < 1 || found != crc)
                return false;
        }
        return true;
    }

    private static (long Entry, long Term)? ReadHeader(Stream input)
    {
        Span<byte> header = stackalloc byte[HeaderBytes];
        return TryFill(input, header)
            && BinaryPrimitives.ReadUInt64LittleEndian(header) == Magic
            && BinaryPrimitives.ReadUInt32LittleEndian(header[24..]) == Crc32C.Of(header[..24])
            ? (BinaryPrimitives.ReadInt64LittleEndian(header[8..]), BinaryPrimitives.ReadInt64LittleEndian(header[16..]))
            : null;
    }

    private static (int Length, uint Crc)? ReadBlockHeader(Stream input)
    {
        Span<byte> header = stackalloc byte[BlockHeaderBytes];
        return TryFill(input, header) ? (BinaryPrimitives.ReadInt32LittleEndian(header), BinaryPrimitives.ReadUInt32LittleEndian(header[4..])) : null;
    }

    private static bool TryFill(Stream input, Span<byte> buffer) => input.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false) == buffer.Length;
}
