using System.Runtime.CompilerServices;
using AdvoCache.Core;
using AdvoCache.Tests.Core.Drawing;
using FsCheck.Xunit;
using static AdvoCache.Tests.Core.Scene;

namespace AdvoCache.Tests.Core.Image;

[Properties(Arbitrary = [typeof(Rolls)], EndSize = 300)]
public sealed class StateCopyTests
{
    private const int LargeKeys = 6000;

    /// <summary>What counts as a small sheet: drawn ones have few entries.</summary>
    private const long LendAll = 0;
    private const long LendSome = 2 * LruMap.BookkeepingBytes;

    [Property]
    public void A_copy_has_the_image_of_the_state_as_it_was(Rolls before, Rolls after, bool lendsAll)
    {
        var state = StepDraw.PeopledStore();
        before.Play(state);
        var image = Images.Take(state);
        using var copy = Copy(state, lendsAll ? LendAll : LendSome);
        after.Play(state);
        Assert.Equal(image, Read(copy));
    }

    [Property]
    public void So_has_the_copy_of_a_slice(Rolls before, Rolls after, byte from, ushort maxBytes, bool lendsAll)
    {
        var state = StepDraw.PeopledStore();
        before.Play(state);
        var slice = new StateSlice(state, new(from % 4), maxBytes);
        var image = Images.Take(slice);
        using var copy = new StateCopy(state.Index, new Blocks(), lendsAll ? LendAll : LendSome, sink => StateImage.Write(slice, sink));
        after.Play(state);
        Assert.Equal(image, Read(copy));
    }

    [Property(MaxTest = 20)]
    public void It_stays_as_it_was_while_it_is_read(Rolls before, Rolls between)
    {
        var state = StepDraw.PeopledStore();
        before.Play(state);
        var image = Images.Take(state);
        using var copy = Copy(state, LendAll);
        copy.Complete(Nothing);
        foreach (var expected in image)
        {
            Assert.True(copy.TryReadNext(out var block));
            Assert.Equal(expected, block.ToArray());
            between.Play(state);
        }
        Assert.False(copy.TryReadNext(out _));
    }

    [Property]
    public void Copies_that_overlap_each_have_their_own_moment(Rolls before, Rolls between, Rolls after)
    {
        var state = StepDraw.PeopledStore();
        before.Play(state);
        var firstImage = Images.Take(state);
        using var first = Copy(state, LendAll);
        between.Play(state);
        Copy(state, LendAll).Dispose();
        var secondImage = Images.Take(state);
        using var second = Copy(state, LendAll);
        before.Play(state);
        Assert.Equal(firstImage, Read(first));
        after.Play(state);
        Assert.Equal(secondImage, Read(second));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(5)]
    public void A_large_sheet_may_change_altogether_while_it_is_copied(int behindBlock)
    {
        var scene = Large();
        var digest = StateDigest.Of(scene.Store);
        var blocks = 0;

        using var copy = new StateCopy(scene.Store, new Blocks());
        copy.Complete(Nothing, betweenBlocks: () =>
        {
            if (++blocks != behindBlock)
                return;
            scene.When(Order.DeleteByPrefix("key 2"), Ann);
            SetAll(scene);
            scene.When(Order.DeleteByPrefix("key"), Ann);
        });
        Assert.Equal(digest, StateDigest.Of(copy));
        Assert.NotEqual(digest, StateDigest.Of(scene.Store));
    }

    [Fact]
    public async Task Another_thread_may_change_it_meanwhile()
    {
        var (scene, gate, random) = (Large(), new Lock(), new Random(1));
        for (var round = 0; round < 50; round++)
        {
            var digest = StateDigest.Of(scene.Store);
            using var copy = new StateCopy(scene.Store, new Blocks());
            var completing = Task.Factory.StartNew(
                () => copy.Complete(() => gate.EnterScope().Dispose()), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            for (var sets = 0; sets < 1000 && !completing.IsCompleted; sets++)
            {
                lock (gate)
                    scene.When(Order.Set($"key {random.Next(LargeKeys)}", $"{round}"), Ann);
            }
            await completing;
            Assert.Equal(digest, StateDigest.Of(copy));
        }
    }

    [Fact]
    public void The_slots_are_copied_by_the_reader_who_awaits_the_applier_before_it_undoes_changes()
    {
        var (scene, blocks) = (Large(), new Blocks());
        using var copy = new StateCopy(scene.Store, blocks);
        Assert.InRange(blocks.Bytes.Length, 1, 2000);
        Assert.Throws<InvalidOperationException>(() => copy.TryReadNext(out _));
        SetAll(scene);
        byte[] whenAwaited = [];
        copy.Complete(awaitCommand: () => whenAwaited = blocks.Bytes);
        Assert.Equal(blocks.Bytes.Length, whenAwaited.Length);
        Assert.NotEqual(blocks.Bytes, whenAwaited);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_sheet_that_changes_lets_go_of_a_copy_that_was_read_or_given_up(bool isRead)
    {
        var scene = Large();
        var blocks = Copy();
        SetAll(scene);
        GC.Collect();
        Assert.False(blocks.IsAlive);
        GC.KeepAlive(scene);

        [MethodImpl(MethodImplOptions.NoInlining)]
        WeakReference Copy()
        {
            var into = new Blocks();
            using var copy = new StateCopy(scene.Store, into);
            if (isRead)
                Read(copy);
            return new(into);
        }
    }

    [Theory]
    [InlineData(1024, false)]
    [InlineData(1025, true)]
    public void Only_sheets_of_more_than_a_kibibyte_are_lent(int sizeBytes, bool isLent)
    {
        var (scene, blocks) = (With(), new Blocks());
        scene.When(Order.Open("small"), Ann);
        var value = new string('7', sizeBytes - "k".Length - LruMap.BookkeepingBytes);
        scene.When(Order.Set("k", value), Ann);
        using var copy = new StateCopy(scene.Store, blocks);
        Assert.Equal(isLent, blocks.Bytes.AsSpan().IndexOf(value.Utf8()) < 0);
    }

    private static Scene Large()
    {
        var scene = With();
        scene.When(Order.Open("big", capacity: 5000), Ann);
        for (var key = 0; key < LargeKeys; key++)
            scene.When(Order.Set($"key {key}", new string('x', 100 + (key % 100))), Ann);
        scene.When(Order.DeleteBySuffix("7"), Ann);
        return scene;
    }

    private static void SetAll(Scene scene)
    {
        for (var key = LargeKeys; key > 0; key--)
            scene.When(Order.Set($"key {key}", "1"), Ann);
    }

    private static void Nothing()
    {
    }

    private static StateCopy Copy(SheetStore state, long smallSheetBytes) => new(state.Index, new Blocks(), smallSheetBytes, sink => StateImage.Write(state, sink));

    private static List<byte[]> Read(StateCopy copy)
    {
        copy.Complete(Nothing);
        var blocks = new List<byte[]>();
        while (copy.TryReadNext(out var block))
            blocks.Add(block.ToArray());
        return blocks;
    }

    private sealed class Blocks : IBlockStore
    {
        private readonly List<byte[]> _blocks = [];

        internal byte[] Bytes => [.. _blocks.SelectMany(static block => block)];

        public Span<byte> this[int number] => _blocks[number];

        public int Add(ReadOnlySpan<byte> block)
        {
            _blocks.Add(block.ToArray());
            return _blocks.Count - 1;
        }

        public void Dispose() => _blocks.Clear();
    }
}
