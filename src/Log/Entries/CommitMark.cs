using System.Buffers.Binary;

namespace AdvoCache.Log;

/// <summary>
/// An entry that was committed here, noted outside the files that hold it: a log that has lost its end would else look like a shorter one (docs/adr/0091).
/// Invariant: it is never ahead of the medium. It may be behind, or lost, so it needs no sync.
/// </summary>
/// <remarks>file = index:8 crc:4, little-endian.</remarks>
internal sealed class CommitMark
{
    internal const string FileName = "committed";
    private const int Bytes = 8 + 4;

    private readonly string _path;

    internal CommitMark(string directory)
    {
        _path = Path.Combine(directory, FileName);
        ReadOnlySpan<byte> mark = File.Exists(_path) ? File.ReadAllBytes(_path) : [];
        if (mark.Length >= Bytes && BinaryPrimitives.ReadUInt32LittleEndian(mark[8..]) == Crc32C.Of(mark[..8]))
            Index = BinaryPrimitives.ReadInt64LittleEndian(mark);
    }

    /// <summary>0: none is known.</summary>
    internal long Index { get; private set; }

    internal void RaiseTo(long committed)
    {
        if (committed <= Index)
            return;
        Index = committed;
        Span<byte> mark = stackalloc byte[Bytes];
        BinaryPrimitives.WriteInt64LittleEndian(mark, committed);
        BinaryPrimitives.WriteUInt32LittleEndian(mark[8..], Crc32C.Of(mark[..8]));
        try
        {
            // In place, which a full volume allows.
            using var file = File.OpenHandle(_path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
            RandomAccess.Write(file, mark, fileOffset: 0);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // The one before is still true.
        }
    }
}
