using AdvoCache.Host.Fanout;
using Microsoft.Extensions.Time.Testing;

namespace AdvoCache.Tests.Host.Fanout;

public sealed class WriterPaceTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly WriterPace _pace;

    public WriterPaceTests() => _pace = new(_time);

    [Fact]
    public void Writers_pause_only_while_that_is_asked_for()
    {
        Assert.Equal(0, PauseMs());
        _pace.Slow(clients: 100);
        Assert.Equal(40, PauseMs());
        _time.Advance(WriterPace.SlowFor);
        Assert.Equal(0, PauseMs());
    }

    [Fact]
    public void Several_writers_share_the_pace()
    {
        _pace.Slow(clients: 100);
        Assert.Equal([40, 80], [PauseMs(), PauseMs()]);
        _time.Advance(TimeSpan.FromMilliseconds(70));
        Assert.Equal(50, PauseMs());
    }

    [Fact]
    public void No_pause_is_longer_than_half_a_second()
    {
        _pace.Slow(clients: 1_000_000);
        Assert.Equal(500, PauseMs());
    }

    [Fact]
    public void Who_writes_little_does_not_pause()
    {
        _pace.Slow(clients: 100);
        Assert.Equal(TimeSpan.Zero, _pace.PauseAfter(WriterPace.StepBytes, within: TimeSpan.FromSeconds(3)));
    }

    private double PauseMs() => Math.Round(_pace.PauseAfter(100_000, TimeSpan.Zero).TotalMilliseconds);
}
