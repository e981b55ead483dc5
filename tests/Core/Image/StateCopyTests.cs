using AdvoCache.Core;
using AdvoCache.Tests.Core.Drawing;
using FsCheck.Xunit;
using static AdvoCache.Tests.Core.Scene;

namespace AdvoCache.Tests.Core.Image;

[Properties(Arbitrary = [typeof(Rolls)], EndSize = 300)]
public sealed class StateCopyTests
{
    [Property]
    public void A_copy_has_the_image_of_the_state_as_it_was(Rolls before, Rolls after)
    {
        var state = StepDraw.PeopledStore();
        before.Play(state);
        var image = Images.Take(state);
        using var copy = new StateCopy(state, new Blocks());
        after.Play(state);
        Assert.Equal(image, Read(copy));
    }

    [Property]
    public void So_has_the_copy_of_a_slice(Rolls before, Rolls after, byte from, ushort maxBytes)
    {
        var state = StepDraw.PeopledStore();
        before.Play(state);
        var slice = new StateSlice(state, new(from % 4), maxBytes);
        var image = Images.Take(slice);
        using var copy = new StateCopy(slice, new Blocks());
        after.Play(state);
        Assert.Equal(image, Read(copy));
    }

    [Property(MaxTest = 20)]
    public void It_stays_as_it_was_while_it_is_read(Rolls before, Rolls between)
    {
        var state = StepDraw.PeopledStore();
        before.Play(state);
        var image = Images.Take(state);
        using var copy = new StateCopy(state, new Blocks());
        foreach (var expected in image)
        {
            Assert.True(copy.TryReadNext(out var block));
            Assert.Equal(expected, block.ToArray());
            between.Play(state);
        }
        Assert.False(copy.TryReadNext(out _));
    }

    [Fact]
    public void A_large_sheet_may_change_altogether_while_it_is_read()
    {
        var scene = With();
        scene.When(Order.Open("big", capacity: 5000), Ann);
        for (var key = 0; key < 6000; key++)
            scene.When(Order.Set($"key {key}", new string('x', 100 + (key % 100))), Ann);
        scene.When(Order.DeleteBySuffix("7"), Ann);
        var digest = StateDigest.Of(scene.Store);

        using var copy = new StateCopy(scene.Store, new Blocks());
        for (var key = 6000; key > 0; key--)
            scene.When(Order.Set($"key {key}", "1"), Ann);
        scene.When(Order.DeleteBySuffix("8"), Ann);
        Assert.Equal(digest, StateDigest.Of(copy));
        Assert.NotEqual(digest, StateDigest.Of(scene.Store));
    }

    private static List<byte[]> Read(StateCopy copy)
    {
        var blocks = new List<byte[]>();
        while (copy.TryReadNext(out var block))
            blocks.Add(block.ToArray());
        return blocks;
    }

    private sealed class Blocks : IBlockStore
    {
        private readonly List<byte[]> _blocks = [];

        public ReadOnlySpan<byte> this[int number] => _blocks[number];

        public int Add(ReadOnlySpan<byte> block)
        {
            _blocks.Add(block.ToArray());
            return _blocks.Count - 1;
        }

        public void Dispose() => _blocks.Clear();
    }
}
