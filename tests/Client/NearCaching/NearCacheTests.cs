using System.Text;
using AdvoCache.Client.NearCaching;
using AdvoCache.Client.Wire;

namespace AdvoCache.Tests.Client.NearCaching;

public class NearCacheTests
{
    private readonly NearCache _cache = new();
    private readonly List<string> _told = [];

    public NearCacheTests() => _cache.Changed = (key, entry) => _told.Add($"{key}={(entry is null ? "gone" : Encoding.UTF8.GetString(entry.Json))}");

    [Fact]
    public void News_of_others_do_not_show_over_an_own_write_that_is_on_its_way()
    {
        var mine = Begin(LocalWrite.Set("k", new("1"u8.ToArray())));

        Hear("""{"type":"replicate","key":"k","value":2,"index":5}""");
        Assert.Equal("1", Value("k"));
        Hear("""{"type":"invalidate","key":"k","index":6}""");
        Assert.Equal("1", Value("k"));
        _cache.End(mine, tookEffect: true);

        Assert.Equal("1", Value("k"));
        Assert.Equal(["k=1"], _told);
    }

    [Fact]
    public void Who_waits_for_a_value_that_has_just_come_does_not_wait()
    {
        _cache.Take("k", "1"u8);
        using var waiter = _cache.WaitFor("k");
        Assert.True(waiter.Appears.IsCompleted);
    }

    [Fact]
    public void Who_waits_for_a_value_hears_of_one_under_an_own_delete()
    {
        using var waiter = _cache.WaitFor("k");
        Begin(LocalWrite.Delete("k"));
        Hear("""{"type":"invalidate","key":"k","index":5}""");
        Assert.False(waiter.Appears.IsCompleted);

        _cache.Take("k", "1"u8);

        Assert.True(waiter.Appears.IsCompleted);
    }

    /// <summary>The adapters know values by their bytes' identity.</summary>
    [Fact]
    public void A_whole_sheet_leaves_an_equal_value_under_an_own_write_the_same()
    {
        _cache.Take("k", "1"u8);
        var before = _cache.View["k"];
        var mine = Begin(LocalWrite.Delete("k"));

        _cache.Replace("""{"k":1}"""u8);
        _cache.End(mine, tookEffect: false);

        Assert.Same(before, _cache.View["k"]);
    }

    /// <summary>Who hears of one change may rely on those before it in the log, and a whole sheet comes in no order.</summary>
    [Fact]
    public void A_whole_sheet_is_in_place_before_any_of_its_changes_is_told()
    {
        _cache.Replace("""{"changed":1,"gone":1,"same":1}"""u8);
        _told.Clear();
        _cache.Changed += (_, _) => Assert.Equal(("2", false), (Value("changed"), _cache.View.ContainsKey("gone")));

        _cache.Replace("""{"new":2,"changed":2,"same":1}"""u8);
        Hear("""{"type":"replicate","key":"later","value":3,"index":5}""");

        Assert.Equal(["new=2", "changed=2", "gone=gone", "later=3"], _told);
    }

    [Fact]
    public void A_write_that_did_not_take_effect_uncovers_what_others_wrote()
    {
        var mine = Begin(LocalWrite.Set("k", new("1"u8.ToArray())));
        Hear("""{"type":"replicate","key":"k","value":2,"index":5}""");

        _cache.End(mine, tookEffect: false);

        Assert.Equal("2", Value("k"));
        Assert.Equal(["k=1", "k=2"], _told);
    }

    [Fact]
    public void Keys_that_a_delete_on_its_way_covers_stay_hidden()
    {
        Hear("""{"type":"replicate","key":"a1","value":1,"index":1}""");
        var mine = Begin(LocalWrite.DeletePrefix("a"));

        Hear("""{"type":"replicate","key":"a1","value":2,"index":2}""");
        Assert.Null(Value("a1"));
        _cache.End(mine, tookEffect: true);

        Assert.Null(Value("a1"));
        Assert.Equal(0, _cache.Count);
    }

    [Fact]
    public void The_last_of_several_own_writes_shows()
    {
        var first = Begin(LocalWrite.Set("k", new("1"u8.ToArray())));
        var second = Begin(LocalWrite.Delete("k"));
        var third = Begin(LocalWrite.Set("k", new("3"u8.ToArray())));

        _cache.End(first, tookEffect: true);
        Assert.Equal("3", Value("k"));
        _cache.End(second, tookEffect: true);
        Assert.Equal("3", Value("k"));
        _cache.End(third, tookEffect: false);
        Assert.Null(Value("k"));
    }

    [Fact]
    public void An_own_delete_by_prefix_hides_a_key_whose_earlier_delete_is_refused()
    {
        _cache.Take("a1", "1"u8);
        var single = Begin(LocalWrite.Delete("a1"));
        var byPrefix = Begin(LocalWrite.DeletePrefix("a"));

        _cache.End(single, tookEffect: false);
        Assert.Null(Value("a1"));

        _cache.End(byPrefix, tookEffect: false);
        Assert.Equal("1", Value("a1"));
    }

    /// <summary>FusionCache's backplane hears its messages so.</summary>
    [Fact]
    public void New_keys_that_come_before_the_answer_to_an_own_delete_by_prefix_are_told()
    {
        var byPrefix = Begin(LocalWrite.DeletePrefix("a"));
        _cache.Take("a1", "1"u8);
        _cache.End(byPrefix, tookEffect: true);

        Assert.Equal(["a1=1", "a1=gone"], _told);
    }

    private LocalWrite Begin(LocalWrite write)
    {
        _cache.Begin(write);
        return write;
    }

    private void Hear(string json) => _cache.Take(ServerMessage.Read(Encoding.UTF8.GetBytes(json)));

    private string? Value(string key) => _cache.View.TryGetValue(key, out var entry) ? Encoding.UTF8.GetString(entry.Json) : null;
}
