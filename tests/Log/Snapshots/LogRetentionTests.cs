using AdvoCache.Log;

namespace AdvoCache.Tests.Log.Snapshots;

/// <summary>In each, n2 has been sent the state as of entry 10.</summary>
public sealed class LogRetentionTests
{
    private const int RoomBytes = 1_000;
    private const int NotCaughtUp = 106;

    private readonly Dictionary<string, long?> _matched = new() { ["n2"] = -1, ["n3"] = -1 };
    private readonly LineLog _lines = new();
    private readonly LogRetention _retention;
    private long _slowestFollower = long.MaxValue;

    public LogRetentionTests()
    {
        _retention = new(node => _matched[node], entry => _slowestFollower < entry, static () => RoomBytes, _lines);
        _retention.Sending("n2", 10);
    }

    [Fact]
    public void What_is_in_the_state_that_was_sent_may_go()
    {
        Assert.False(Keeps(10));
        Assert.True(Keeps(11));
    }

    [Fact]
    public void One_snapshot_after_the_other_waits_until_the_node_has_its_entry()
    {
        foreach (var entry in (long[])[20, 30])
        {
            _matched["n2"] = entry - 1;
            Assert.True(Keeps(entry));
            _matched["n2"] = entry;
            Assert.False(Keeps(entry));
        }
        Assert.Empty(_lines.Ids);
    }

    [Fact]
    public void Of_two_nodes_the_slower_counts()
    {
        _retention.Sending("n3", 10);
        _matched["n3"] = 20;
        Assert.True(Keeps(20));
    }

    [Theory]
    [InlineData(20L)]
    [InlineData(null)]
    public void A_node_is_forgotten_when_it_has_caught_up_or_another_leads(long? matched)
    {
        _matched["n2"] = matched;
        Assert.False(Keeps(20));
        _matched["n2"] = -1;
        Assert.False(Keeps(30));
        Assert.Empty(_lines.Ids);
    }

    [Theory]
    [InlineData(RoomBytes, 0)]
    [InlineData(0, LogRetention.MaxDistances)]
    public void A_node_is_given_up_when_the_log_takes_too_much(long bytes, double distances)
    {
        Assert.True(_retention.Keeps(20, RoomBytes - 1, LogRetention.MaxDistances - 0.01));
        Assert.False(_retention.Keeps(20, bytes, distances));
        Assert.False(Keeps(30));
        Assert.Equal([NotCaughtUp], _lines.Ids);
    }

    [Fact]
    public void A_snapshot_waits_until_a_follower_that_lags_has_its_entry()
    {
        _slowestFollower = 9;
        Assert.True(Keeps(10));
        _slowestFollower = 10;
        Assert.False(Keeps(10));
    }

    [Theory]
    [InlineData(RoomBytes, 0)]
    [InlineData(0, 1)]
    public void It_waits_for_that_follower_only_while_there_is_room_and_the_next_is_not_due(long bytes, double distances)
    {
        _slowestFollower = 9;
        Assert.True(_retention.Keeps(10, RoomBytes - 1, 0.99));
        Assert.False(_retention.Keeps(10, bytes, distances));
        Assert.Empty(_lines.Ids);
    }

    private bool Keeps(long entry) => _retention.Keeps(entry, bytesSince: 0, distancesSince: 0);
}
