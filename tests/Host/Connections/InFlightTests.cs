using AdvoCache.Host.Connections;

namespace AdvoCache.Tests.Host.Connections;

/// <summary>How many writes of a connection are read, beside those of others.</summary>
public sealed class InFlightTests
{
    private readonly WriteShare _share = new();

    [Theory]
    [InlineData(0, 0, 1024)]
    [InlineData(5_000, 16, 1024)]
    [InlineData(15, 17, 1024)]
    [InlineData(63, 17, 256)]
    [InlineData(63, 1000, 256)]
    [InlineData(5_000, 17, 16)]
    public void A_connection_waits_once_it_is_over_its_share(int others, int writesOfEach, int share)
    {
        Connections(others, writesOfEach);

        Assert.Equal(share + 1, WritesUntilItWaits());
    }

    [Theory]
    [InlineData(3, 256)]
    [InlineData(4, 1024)]
    public void The_share_grows_again_when_others_have_few_left(int answered, int share)
    {
        foreach (var connection in Connections(63, 20))
        {
            for (var i = 0; i < answered; i++)
                connection.Exit();
        }

        Assert.Equal(share + 1, WritesUntilItWaits());
    }

    [Fact]
    public void Runs_of_gets_take_part_once_and_until_they_are_answered()
    {
        var others = Connections(63, 1);
        int[] runs = [100, 3];
        foreach (var gets in runs)
            Array.ForEach(others, other => other.Enter(gets));
        Assert.Equal(16_384 / 63, _share.Writes);

        foreach (var gets in runs)
            Array.ForEach(others, other => other.Exit(gets));
        Connections(32, 17);

        Assert.Equal(16_384 / 32, _share.Writes);
    }

    /// <summary>The worst order: each takes its share before the next makes that smaller, and nothing is answered. The limit is that of docs/protocol.md.</summary>
    [Fact]
    public void Ten_thousand_pipelines_do_not_fill_the_queue()
        => Assert.InRange(Enumerable.Range(0, 10_000).Sum(_ => WritesUntilItWaits()), 0, 262_143);

    private InFlight[] Connections(int count, int writesOfEach)
    {
        InFlight[] connections = [.. Enumerable.Range(0, count).Select(_ => new InFlight(_share))];
        for (var i = 0; i < count * writesOfEach; i++)
            connections[i % count].Enter();
        return connections;
    }

    private int WritesUntilItWaits()
    {
        var connection = new InFlight(_share);
        var writes = 0;
        for (; connection.WithinShareAsync().AsTask().IsCompleted; writes++)
            connection.Enter();
        return writes;
    }
}
