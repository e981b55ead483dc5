using AdvoCache.Client.NearCaching;

namespace AdvoCache.Tests.Client.NearCaching;

public sealed class KeyWatchTests
{
    [Fact]
    public void All_who_wait_hear_of_the_next_value_and_nothing_is_left()
    {
        var watch = new KeyWatch();
        using (var one = watch.WaitFor("k"))
        using (var gone = watch.WaitFor("k"))
        {
            gone.Dispose();
            watch.Appeared("other");
            Assert.False(one.Appears.IsCompleted);
            watch.Appeared("k");
            Assert.True(one.Appears.IsCompleted);
        }
        using (watch.WaitFor("k"))
            Assert.Equal(1, watch.Count);
        Assert.Equal(0, watch.Count);
    }
}
