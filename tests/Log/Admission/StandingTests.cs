using AdvoCache.Core;
using AdvoCache.Log;

namespace AdvoCache.Tests.Log.Admission;

public sealed class StandingTests
{
    private static readonly Standing Known = new(StandingKind.Member, IsLeader: true, Term: 7, LastEntry: 99)
    {
        Cluster = new(5),
        MembersVersion = new(12),
        MemberNames = "n1, n2",
        Incarnation = 3,
    };

    [Fact]
    public void It_arrives_as_it_was_sent()
    {
        foreach (var standing in (Standing[])[Known, Known with { Incarnation = null }, Known with { Incarnation = 0 }])
            Assert.Equal(standing, Standing.Decode(standing.Encode()));
    }

    [Fact]
    public void What_is_cut_short_is_none()
    {
        for (var length = 1; length < Known.Encode().Length; length++)
            Assert.Null(Standing.Decode(Known.Encode()[..length]));
    }
}
