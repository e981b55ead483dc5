using System.Runtime.InteropServices;
using AdvoCache.Core;

namespace AdvoCache.Log;

/// <summary>
/// Blocks outside of the collector's heap, which would keep the room of a large copy long after. Invariant: they are there until it is disposed of.
/// </summary>
internal sealed unsafe partial class NativeBlocks : IBlockStore
{
    /// <summary>
    /// Over 32 MiB the C library always takes memory from the kernel for one purpose, and gives it back when that is over. What is not
    /// written to takes none.
    /// </summary>
    private const int ChunkBytes = 64 * 1024 * 1024;

    /// <summary>Of x86-64 and most of ARM64. Elsewhere they are not aligned, and nothing else changes.</summary>
    private const int HugePageBytes = 2 * 1024 * 1024;

    /// <summary>MADV_HUGEPAGE of Linux's mman.h.</summary>
    private const int HugePages = 14;

    private const int Alignment = sizeof(ulong);

    private readonly List<nint> _chunks = [];
    private readonly List<(nint Start, int Length)> _blocks = [];
    private nint _next;
    private int _room;

    public Span<byte> this[int number] => new((void*)_blocks[number].Start, _blocks[number].Length);

    public int Add(ReadOnlySpan<byte> block)
    {
        var length = (block.Length + Alignment - 1) & -Alignment;
        if (length > _room)
        {
            _room = Math.Max(ChunkBytes, length);
            _next = (nint)NativeMemory.AlignedAlloc((nuint)_room, HugePageBytes);
            // A page of the usual size would cost a fault for each 4 KiB. A kernel that has no others says no.
            // Not for the beginning, which is all that a small state needs: a fresh huge page can take milliseconds (docs/adr/0064).
            var usual = _chunks.Count == 0 ? HugePageBytes : 0;
            if (OperatingSystem.IsLinux())
                _ = Advise(_next + usual, (nuint)(_room - usual), HugePages);
            _chunks.Add(_next);
        }
        block.CopyTo(new((void*)_next, _room));
        _blocks.Add((_next, block.Length));
        _next += length;
        _room -= length;
        return _blocks.Count - 1;
    }

    public void Dispose()
    {
        _blocks.Clear();
        // A sheet refers to this until it changes next.
        _blocks.TrimExcess();
        foreach (var chunk in _chunks)
            NativeMemory.AlignedFree((void*)chunk);
        _chunks.Clear();
        _room = 0;
    }

    [LibraryImport("libc", EntryPoint = "madvise")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Advise(nint start, nuint length, int advice);
}
