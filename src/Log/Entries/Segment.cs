using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using Microsoft.Win32.SafeHandles;

namespace AdvoCache.Log;

/// <summary>
/// One file of the log: a header, then records. Coming, going and being cut are on the medium when the call returns, so a power cut, which may
/// keep later writes and lose earlier ones, leaves no other files than those calls did.
/// </summary>
/// <remarks>header = magic:8 first:8 salt:4 crc:4, little-endian.</remarks>
internal sealed class Segment
{
    internal const string Suffix = ".entries";
    internal const int HeaderBytes = 8 + 8 + 4 + 4;
    private const ulong Magic = 0x03_474f4c_4f564441UL; // "ADVOLOG", form 3

    private readonly string _path;

    private Segment(string path, SafeFileHandle handle, ReadOnlySpan<byte> header)
    {
        _path = path;
        Handle = handle;
        First = BinaryPrimitives.ReadInt64LittleEndian(header[8..]);
        Salt = new(BinaryPrimitives.ReadUInt32LittleEndian(header[16..]));
    }

    internal SafeFileHandle Handle { get; }

    /// <summary>The index of its first entry.</summary>
    internal long First { get; }

    internal RecordSalt Salt { get; }

    /// <summary>In bytes, with what is still to be written.</summary>
    internal int Length { get; set; }

    /// <summary>Whether something was written since it was last put on the medium.</summary>
    internal bool IsDirty { get; set; }

    /// <summary>Writes over a file, which gets its name when its header is on the medium.</summary>
    /// <param name="path">Of the file, in the log's directory; it need not be there.</param>
    /// <param name="first">The index of the first entry to come.</param>
    /// <exception cref="IOException">There is no room, or the like; nothing is left behind.</exception>
    internal static Segment Create(string path, long first)
    {
        var directory = Path.GetDirectoryName(path) ?? ".";
        var named = Path.Combine(directory, first.ToString("D20", CultureInfo.InvariantCulture) + Suffix);
        Span<byte> header = stackalloc byte[HeaderBytes];
        BinaryPrimitives.WriteUInt64LittleEndian(header, Magic);
        BinaryPrimitives.WriteInt64LittleEndian(header[8..], first);
        RandomNumberGenerator.Fill(header[16..20]);
        BinaryPrimitives.WriteUInt32LittleEndian(header[20..], Crc32C.Of(header[..20]));
        var handle = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        try
        {
            RandomAccess.Write(handle, header, 0);
            Medium.Sync(handle);
            File.Move(path, named, overwrite: true);
            Medium.SyncDirectory(directory);
        }
        catch
        {
            handle.Dispose();
            File.Delete(path);
            File.Delete(named);
            Medium.SyncDirectory(directory);
            throw;
        }
        return new(named, handle, header) { Length = HeaderBytes };
    }

    /// <summary>Opens a file and reads all of it.</summary>
    /// <exception cref="DamagedLogException">It is no segment of this form.</exception>
    internal static Segment Open(string path, out byte[] content)
    {
        content = File.ReadAllBytes(path);
        if (content.Length < HeaderBytes)
            throw DamagedLogException.Directory(path, $"it has {content.Length} bytes, less than its header");
        if (BinaryPrimitives.ReadUInt64LittleEndian(content) != Magic)
            throw DamagedLogException.Directory(path, "it is no file of a log of this version");
        if (BinaryPrimitives.ReadUInt32LittleEndian(content.AsSpan(20)) != Crc32C.Of(content.AsSpan(0, 20)))
            throw DamagedLogException.Directory(path, "its header is damaged");
        var handle = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        return new(path, handle, content) { Length = content.Length };
    }

    internal void Write(ReadOnlySpan<byte> bytes, int offset)
    {
        RandomAccess.Write(Handle, bytes, offset);
        IsDirty = true;
    }

    internal void Read(Span<byte> bytes, int offset)
    {
        while (!bytes.IsEmpty)
        {
            var read = RandomAccess.Read(Handle, bytes, offset);
            if (read == 0)
                throw new EndOfStreamException($"{_path} ends at {offset}.");
            bytes = bytes[read..];
            offset += read;
        }
    }

    /// <summary>Writes what it has over itself.</summary>
    internal void WriteAgain()
    {
        var content = new byte[Length];
        Read(content, 0);
        Write(content, 0);
    }

    /// <summary>Puts all of it on the medium, and takes away what the file had behind it from before.</summary>
    internal void Finish() => Cut(Length);

    /// <summary>Forgets all behind an offset.</summary>
    internal void Cut(int length)
    {
        RandomAccess.SetLength(Handle, length);
        Medium.Sync(Handle);
        Length = length;
    }

    /// <summary>Takes the file away, and its room at once: nobody reads it any more.</summary>
    internal void Delete()
    {
        File.Delete(_path);
        Handle.Dispose();
        Medium.SyncDirectory(Path.GetDirectoryName(_path) ?? ".");
    }

    /// <summary>Leaves the file to others, by the name that is answered: nobody reads it any more.</summary>
    internal string PutAside(string suffix)
    {
        Handle.Dispose();
        File.Move(_path, _path + suffix, overwrite: true);
        Medium.SyncDirectory(Path.GetDirectoryName(_path) ?? ".");
        return _path + suffix;
    }
}
