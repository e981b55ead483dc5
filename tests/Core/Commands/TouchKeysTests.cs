using System.Buffers;
using AdvoCache.Core;
using static AdvoCache.Tests.Core.Scene;

namespace AdvoCache.Tests.Core.Commands;

public sealed class TouchKeysTests
{
    [Fact]
    public void Keys_are_heated_in_their_order_and_nothing_else_changes()
    {
        var scene = TouchTests.WithThreeKeys();
        var before = (scene.Version("a"), scene.Store.Expiry.NextDue, scene.Sheet.LastChange);
        var touched = scene.When(Touch("b", "absent", "a"), Ann);
        Assert.True(touched.Reply.Succeeded);
        Assert.Same(scene.Sheet, touched.Reply.Sheet);
        Assert.Empty(touched.Events);
        Assert.Equal(["a", "b", "c"], scene.Keys());
        Assert.Equal(before, (scene.Version("a"), scene.Store.Expiry.NextDue, scene.Sheet.LastChange));
    }

    [Theory]
    [InlineData(Lookahead.MaxKeys + 1)]
    [InlineData(3 * Lookahead.MaxKeys)]
    public void However_many_they_are_all_heat_in_their_order(int count)
    {
        var scene = With();
        scene.When(new OpenSheet(Team.Utf8(), "hash".Utf8(), Sheet.MaxCapacity), Ann);
        string[] keys = ["", .. Enumerable.Range(1, count).Select(static key => $"k{key}")];
        foreach (var key in keys)
            scene.When(Order.Set(key), Ann);
        scene.When(Touch([.. keys.Reverse()]), Ann);
        Assert.Equal(keys, scene.Keys());
    }

    [Fact]
    public void A_session_reaches_its_own_sheet_only()
    {
        var scene = TouchTests.WithThreeKeys();
        scene.When(new OpenSheet("other".Utf8(), "hash".Utf8(), Capacity), Bob);
        Assert.Same(scene.SheetNamed("other"), scene.When(Touch("a"), Bob).Reply.Sheet);
        var unknown = scene.When(Touch("a"), Cyd).Reply;
        Assert.Equal((Refusal.SessionUnknown, null), (unknown.Refusal, unknown.Sheet));
        Assert.Equal(["c", "b", "a"], scene.Keys());
    }

    [Fact]
    public void A_malformed_one_keeps_what_was_sound_before_it()
    {
        var scene = TouchTests.WithThreeKeys();
        scene.When(new TouchKeys(Touch("a", "b").Keys[..^1]), Ann);
        Assert.Equal(["a", "c", "b"], scene.Keys());
    }

    private static TouchKeys Touch(params ReadOnlySpan<string> keys)
    {
        var body = new ArrayBufferWriter<byte>();
        var writer = new ByteWriter(body);
        foreach (var key in keys)
            writer.Bytes(key.Utf8());
        return new(body.WrittenMemory);
    }
}
