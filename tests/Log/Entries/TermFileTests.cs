using AdvoCache.Log;
using AdvoCache.Tests.Support;
using DotNext.Net.Cluster;

namespace AdvoCache.Tests.Log.Entries;

/// <summary>What a node remembers of elections.</summary>
public sealed class TermFileTests : IDisposable
{
    private const string ForOneInTermOne = "71f8d16a4ce3639f00000000000000000200000001000000000000000100000000000000";

    private static readonly ClusterMemberId One = RaftNode.IdOf("n0");
    private static readonly ClusterMemberId Other = RaftNode.IdOf("n1");

    private readonly ScratchFolder _folder = new();

    private string FilePath => _folder.Child(TermFile.FileName);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Every_change_outlives_the_node()
    {
        Assert.Equal((3, true, true), await After(static file => file.UpdateTermAsync(3, resetLastVote: true)));
        Assert.Equal((3, false, true), await After(static file => file.UpdateVotedForAsync(Other)));
        Assert.Equal((3, false, true), await After(static file => file.UpdateTermAsync(3, resetLastVote: false)));
        Assert.Equal((4, true, false), await After(static async file => Assert.Equal(4, await file.IncrementTermAsync(One))));
        Assert.Equal((5, true, true), await After(static file => file.UpdateTermAsync(5, resetLastVote: true)));
    }

    [Fact]
    public async Task Vote_and_term_lie_where_earlier_builds_read_them()
    {
        await After(static file => file.IncrementTermAsync(One));

        Assert.Equal($"c6{ForOneInTermOne}4580f048", Convert.ToHexStringLower(await File.ReadAllBytesAsync(FilePath)));
    }

    /// <summary>One that ran after this build leaves the checksum of what it has written over.</summary>
    [Theory]
    [InlineData($"01{ForOneInTermOne}", false)]
    [InlineData($"00{ForOneInTermOne}", true)]
    [InlineData($"01{ForOneInTermOne}12345678", false)]
    public async Task The_file_of_an_earlier_build_is_taken_over(string content, bool mayVoteForOther)
    {
        await File.WriteAllBytesAsync(FilePath, Convert.FromHexString(content));

        Assert.Equal((1, true, mayVoteForOther), await After(static _ => Task.CompletedTask));
        var length = new FileInfo(FilePath).Length;
        Assert.Equal((2, false, true), await After(static file => file.IncrementTermAsync(Other)));
        Assert.Equal(length, new FileInfo(FilePath).Length);
    }

    [Fact]
    public async Task Every_flipped_bit_is_found()
    {
        await After(static file => file.IncrementTermAsync(One));
        var sound = await File.ReadAllBytesAsync(FilePath);

        for (var bit = 0; bit < sound.Length * 8; bit++)
        {
            byte[] damaged = [.. sound];
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            await File.WriteAllBytesAsync(FilePath, damaged);
            Assert.Throws<DamagedLogException>(Open);
        }
    }

    private static (long Term, bool ForOne, bool ForOther) Told(TermFile file) => (file.Term, file.MayVoteFor(One), file.MayVoteFor(Other));

    private async Task<(long Term, bool ForOne, bool ForOther)> After(Func<TermFile, Task> change)
    {
        using var file = Open();
        await change(file);
        file.Dispose();
        using var reopened = Open();
        Assert.Equal(Told(file), Told(reopened));
        return Told(reopened);
    }

    private TermFile Open() => new(_folder.Path, static failure => Assert.Fail(failure.Message));
}
