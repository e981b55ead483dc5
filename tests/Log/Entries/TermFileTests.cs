using AdvoCache.Log;
using AdvoCache.Tests.Support;
using DotNext.Net.Cluster;

namespace AdvoCache.Tests.Log.Entries;

/// <summary>What a node remembers of elections.</summary>
public sealed class TermFileTests : IDisposable
{
    private static readonly ClusterMemberId One = RaftNode.IdOf("n0");
    private static readonly ClusterMemberId Other = RaftNode.IdOf("n1");

    private readonly ScratchFolder _folder = new();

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
    public async Task The_file_has_the_form_of_earlier_builds()
    {
        await After(static file => file.IncrementTermAsync(One));

        Assert.Equal(
            "0171f8d16a4ce3639f00000000000000000200000001000000000000000100000000000000",
            Convert.ToHexStringLower(await File.ReadAllBytesAsync(_folder.Child(TermFile.FileName))));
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
