using AdvoCache.Client.NearCaching;

namespace AdvoCache.Tests.Client.NearCaching;

public sealed class TouchedKeysTests
{
    private readonly TouchedKeys _touched = new();

    [Fact]
    public void A_key_that_is_read_again_is_told_once_a_period()
    {
        var entry = new CachedEntry("1"u8.ToArray());
        _touched.Note("k", entry);
        _touched.Note("k", entry);
        Assert.Equal(["k"], Assert.Single(_touched.Take()));

        Assert.Empty(_touched.Take());
        _touched.Note("k", entry);
        Assert.Equal(["k"], Assert.Single(_touched.Take()));
    }

    [Fact]
    public void A_key_that_changes_all_the_time_leaves_room_for_others()
    {
        for (var change = 0; change < TouchedKeys.MaxLength; change++)
            _touched.Note("hot", new("1"u8.ToArray()));
        _touched.Note("calm", new("1"u8.ToArray()));
        Assert.Equal(["hot", "calm"], Assert.Single(_touched.Take()));
    }

    [Fact]
    public void Of_too_many_keys_the_first_are_told()
    {
        const int Most = TouchedKeys.MaxMessages * TouchedKeys.MaxKeys;
        for (var number = 0; number <= Most; number++)
            _touched.Note($"k{number}", new("1"u8.ToArray()));
        Assert.Equal(Enumerable.Range(0, Most).Select(number => $"k{number}").Chunk(TouchedKeys.MaxKeys), _touched.Take().Select(static keys => keys.ToArray()));
    }

    /// <summary>A server takes a message up to a length.</summary>
    [Fact]
    public void Long_keys_do_not_make_the_message_too_long()
    {
        for (var period = 0; period < 2; period++)
        {
            for (var number = 0; number < 100; number++)
                _touched.Note(new string((char)('a' + (number % 26)), 10_000), new("1"u8.ToArray()));
            Assert.Equal([6, 6, 6, 6, 2], _touched.Take().Select(static keys => keys.Count));
        }
    }
}
