using System.Globalization;
using System.Runtime.CompilerServices;
using AdvoCache.Log;

namespace AdvoCache.Tests.Log.Snapshots;

public sealed class NativeBlocksTests
{
    [Fact]
    public void Blocks_of_any_size_find_room()
    {
        using var blocks = new NativeBlocks();
        byte[][] added = [Filled(40 << 20, 1), Filled(3, 2), Filled(40 << 20, 3), Filled(70 << 20, 4), [], Filled(1, 5)];
        for (var i = 0; i < added.Length; i++)
            Assert.Equal(i, blocks.Add(added[i]));
        for (var i = 0; i < added.Length; i++)
            Assert.True(blocks[i].SequenceEqual(added[i]));
    }

    [HugePagesFact]
    public void Only_a_large_copy_asks_for_huge_pages()
    {
        using var blocks = new NativeBlocks();
        blocks.Add(new byte[1 << 20]);
        Assert.False(AsksForHugePages(blocks[0]));
        blocks.Add(new byte[3 << 20]);
        Assert.True(AsksForHugePages(blocks[blocks.Add([1])]));
    }

    /// <summary>By the flags of the mapping in which the block begins; see proc_pid_smaps(5).</summary>
    private static bool AsksForHugePages(ReadOnlySpan<byte> block)
    {
        var address = (ulong)Unsafe.ByteOffset(in Unsafe.NullRef<byte>(), in block[0]);
        return File.ReadLines("/proc/self/smaps")
            .SkipWhile(line => !(line.Split('-', ' ') is [_, var end, ..] && ulong.TryParse(end, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var behind) && address < behind))
            .First(static line => line.StartsWith("VmFlags:", StringComparison.Ordinal))
            .Contains(" hg", StringComparison.Ordinal);
    }

    private static byte[] Filled(int length, byte with)
    {
        var block = new byte[length];
        Array.Fill(block, with);
        return block;
    }

    private sealed class HugePagesFactAttribute : FactAttribute
    {
        public HugePagesFactAttribute() => Skip = Directory.Exists("/sys/kernel/mm/transparent_hugepage") ? null : "This system has no transparent huge pages.";
    }
}
