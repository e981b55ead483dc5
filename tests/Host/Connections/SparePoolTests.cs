using Pool = AdvoCache.Host.Connections.SparePool<object>;

namespace AdvoCache.Tests.Host.Connections;

public sealed class SparePoolTests
{
    private const int EachBytes = 1024;
    private const int Most = Pool.MaxBytes / EachBytes;
    private const int Few = Pool.LittleBytes / EachBytes;

    private readonly Pool _pool = new();

    [Fact]
    public void It_keeps_what_fits_and_has_room_again_for_what_was_taken()
    {
        Return(Most + 1);
        Assert.Equal(Most, TakeAll());
        Return(Most);
        Assert.Equal(Most, TakeAll());
    }

    [Theory]
    [InlineData(Few, Few)]
    [InlineData(Few + 1, 0)]
    public void Only_a_few_outlast_a_trim(int returned, int kept)
    {
        Return(returned);
        _pool.Trim();
        Assert.Equal(kept, TakeAll());
        Return(Most);
        Assert.Equal(Most, TakeAll());
    }

    private void Return(int count)
    {
        for (; count > 0; count--)
            _pool.Return(new(), EachBytes - Pool.OverheadBytes);
    }

    private int TakeAll()
    {
        var count = 0;
        while (_pool.Take() is not null)
            count++;
        return count;
    }
}
