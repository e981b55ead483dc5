using AdvoCache.Core;
using AdvoCache.Log;

namespace AdvoCache.Tests.Log.Admission;

public sealed class StandingTests
{
    private static readonly Standing Known = new(StandingKind.Member, IsLeader: true, Term: 7, LastEntry: 99, new ClusterId(5), new(new(12), OneOfThree.OptionsOf("n1", "").Members));

    [Fact]
    public void It_arrives_as_it_was_sent()
    {
        var arrived = Standing.Decode(Known.Encode())!;

        Assert.Equal(Known, arrived with { Table = arrived.Table with { Members = Known.Table.Members } });
        Assert.Equal(Known.Table.Members, arrived.Table.Members);
    }

    [Fact]
    public void What_is_cut_short_is_none()
    {
        for (var length = 1; length < Known.Encode().Length; length++)
            Assert.Null(Standing.Decode(Known.Encode()[..length]));
    }

    [Theory]
    [InlineData(5, 5, 11, true)]
    [InlineData(5, 5, 12, false)]
    [InlineData(5, 6, 11, false)]
    [InlineData(0, 0, 11, false)]
    public void Its_table_is_newer_only_for_a_node_of_the_same_named_cluster(ulong itsCluster, ulong ownCluster, long ownVersion, bool isNewer)
        => Assert.Equal(isNewer, (Known with { Cluster = new(itsCluster) }).HasNewerTable(new(ownCluster), new(ownVersion)));
}
