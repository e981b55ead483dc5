using AdvoCache.Core;
using AdvoCache.Tests.Core.Image;
using static AdvoCache.Tests.Core.Scene;

namespace AdvoCache.Tests.Core;

public sealed class LookaheadTests
{
    /// <summary>With keys that are there, were deleted or never were, empty values, and a session that is not known.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(5_000)]
    public void It_leaves_the_store_as_it_is(int keys)
    {
        var scene = With();
        scene.When(new OpenSheet(Team.Utf8(), "hash".Utf8(), Sheet.MaxCapacity), Ann);
        for (var key = 0; key < keys; key++)
            Assert.True(scene.When(new Set($"k{key}".Utf8(), new byte[key % 3 * 100], TtlMs: 1000), Ann).Reply.Succeeded);
        for (var key = 4; key < keys; key += 4)
            scene.When(new Delete($"k{key}".Utf8()), Ann);
        var before = Images.Take(scene.Store);

        foreach (var group in Enumerable.Range(0, keys + 100).Chunk(Lookahead.MaxKeys))
        {
            var ahead = new Lookahead(scene.Store);
            foreach (var key in group)
            {
                if (key % 5 == 1)
                    ahead.AddGet(scene.Sheet, $"k{key}".Utf8());
                else
                    ahead.AddSet(key == 70 ? Dee : Ann, $"k{key}".Utf8());
            }
            ahead.Read();
        }

        Assert.Equal(before, Images.Take(scene.Store));
        Assert.Empty(scene.Store.Events);
    }
}
