using System.Buffers;
using System.Runtime.CompilerServices;
using System.Text;
using AdvoCache.Core;
using AdvoCache.Host.Connections;

namespace AdvoCache.Tests.Host.Connections;

public sealed class SheetContentsTests
{
    private static readonly SessionId Ann = new(new(1), 1);

    private readonly SheetStore _store = new();
    private readonly Lock _gate = new();
    private readonly SheetContents _contents;

    public SheetContentsTests()
    {
        _contents = new(CopyNext, TimeProvider.System);
        _store.Apply(new JoinNode(new(1), "n1"u8.ToArray(), 0), SessionId.None);
        _store.Apply(new OpenSheet("s"u8.ToArray(), "h"u8.ToArray(), 100_000), Ann);
        Set("a", "1");
        Set("b", "2");
    }

    private Sheet Sheet => _store.TryFindSheet("s"u8, out var sheet) ? sheet : throw new InvalidOperationException("The sheet is gone.");

    [Fact]
    public void Who_asks_while_nothing_changes_gets_the_same()
    {
        var first = Content();
        Assert.Same(first, Content());
        Assert.Equal("\"b\":2,\"a\":1", Read(first));
        Assert.Equal("\"b\":2,\"a\":1", Read(first));
    }

    [Fact]
    public void A_change_is_seen_by_who_asks_after_it_and_by_nobody_before()
    {
        var before = Content();
        Set("a", "3");
        Assert.Equal("\"a\":3,\"b\":2", Read(Content()));
        Assert.Equal("\"b\":2,\"a\":1", Read(before));
        _store.Apply(new Delete("a"u8.ToArray()), Ann);
        Assert.Equal("\"b\":2", Read(Content()));
    }

    [Fact]
    public void An_entry_that_ends_is_gone()
    {
        Set("c", "3", ttlMs: 10);
        Assert.Equal("\"c\":3,\"b\":2,\"a\":1", Read(Content()));
        _store.Advance(_store.Now.After(10));
        Assert.Equal("\"b\":2,\"a\":1", Read(Content()));
    }

    [Fact]
    public async Task Many_read_at_once_each_at_its_pace()
    {
        for (var i = 0; i < 5_000; i++)
            Set($"key {i}", $"\"{new string('x', 100)}{i}\"");
        var alone = Read(new EncodedContent(_contents.Unshared(Sheet, _store)));
        var shared = Content();
        var readers = Enumerable.Range(0, 8).Select(_ => Task.Run(() => Read(shared)));
        Assert.All(await Task.WhenAll(readers), read => Assert.Equal(alone, read));
    }

    [Fact]
    public void Encoding_allocates_little_more_than_what_is_kept()
    {
        for (var i = 0; i < 200; i++)
            Set($"key {i}", $"\"{new string('x', 100)}\"");
        var output = new ArrayBufferWriter<byte>(IDeferredMessage.PartBytes);
        Read(Content()); // the thread's buffer grows once
        Set("a", "3");
        var content = Content();

        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.False(content.WritePart(0, output));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, output.WrittenCount, output.WrittenCount * 3 / 2);
    }

    [Fact]
    public void What_nobody_asks_for_is_given_up()
    {
        var first = Content();
        Assert.Equal(1, _contents.ForgetUnwanted());
        Assert.Same(first, Content());
        Assert.Equal(1, _contents.ForgetUnwanted());
        Assert.Equal(0, _contents.ForgetUnwanted());
        Assert.NotSame(first, Content());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void What_is_out_of_date_counts_until_its_last_reader_has_it_or_is_gone(bool isGone)
    {
        Set("large", new('1', (int)(SheetContents.MaxBytes / 2)));
        using CancellationTokenSource quickOver = new(), slowOver = new();
        var quick = new SheetStateMessage(Content(), _store.Index, [], quickOver.Token);
        var slow = new DumpMessage(Content(), _store.Index, [], slowOver.Token);
        Set("a", "3");
        WriteAll(quick);
        quickOver.Cancel();
        Assert.NotSame(Content(), Content());

        if (isGone)
            slowOver.Cancel();
        else
            WriteAll(slow);
        Assert.Same(Content(), Content());
    }

    [Fact]
    public void Without_room_those_who_ask_together_read_one_loan_until_the_last_has_all()
    {
        Set("large", new('1', (int)SheetContents.MaxBytes - 10_000));
        Content().Hold();
        _store.Apply(new Delete("large"u8.ToArray()), Ann);
        for (var i = 0; i < 5_000; i++)
            Set($"key {i}", "1");
        var whole = Read(Content());

        var before = GC.GetAllocatedBytesForCurrentThread();
        var crowd = Enumerable.Range(0, 200).Select(_ => Content()).ToList();
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 500_000);
        Assert.NotSame(crowd[0], crowd[1]);
        for (var i = 0; i < crowd.Count; i++)
        {
            Set($"key {i}", "2");
            Assert.Equal(whole, Read(crowd[i]));
        }
    }

    [Fact]
    public async Task Only_a_few_large_contents_are_copied_while_the_sheet_goes_on()
    {
        for (var i = 0; i < 2 * LiveEntries.SlotsPerStep; i++)
            Set($"key {i}", "1");
        for (var round = 0; round < 2; round++)
        {
            List<EncodedContent> contents = [];
            lock (_gate)
            {
                for (var i = 0; i <= SheetContents.MaxCopiesUnderWay; i++)
                {
                    Set("key 20000", $"{i}");
                    contents.Add(Content());
                }
                Assert.Equal([.. Enumerable.Repeat(false, SheetContents.MaxCopiesUnderWay), true], contents.Select(static content => content.Ready.IsCompleted));
            }
            for (var i = 0; i < contents.Count; i++)
            {
                await contents[i].Ready;
                Assert.StartsWith($"\"key 20000\":{i},", Read(contents[i]), StringComparison.Ordinal);
            }
        }
    }

    [Fact]
    public void A_sheet_that_is_dropped_is_not_kept()
    {
        var sheet = AskAndDrop();
        GC.Collect();
        Assert.False(sheet.IsAlive);
        Assert.Equal(1, _contents.ForgetUnwanted());

        [MethodImpl(MethodImplOptions.NoInlining)]
        WeakReference AskAndDrop()
        {
            Read(Content());
            var weak = new WeakReference(Sheet);
            _store.Apply(new CloseSession(0), Ann);
            _store.ClearEvents();
            return weak;
        }
    }

    private static void WriteAll(ContentMessage message)
    {
        var output = new ArrayBufferWriter<byte>();
        while (message.WritePart(output))
            output.ResetWrittenCount();
    }

    private static string Read(EncodedContent content)
    {
        var output = new ArrayBufferWriter<byte>();
        for (var part = 0; content.WritePart(part, output); part++)
        {
            // The next one follows.
        }
        return Encoding.UTF8.GetString(output.WrittenSpan);
    }

    private bool CopyNext(LiveEntries entries)
    {
        lock (_gate)
            return entries.CopyNext();
    }

    private EncodedContent Content() => _contents.Of(Sheet, _store, inOrder: true);

    private void Set(string key, string value, long ttlMs = 1_000_000)
        => Assert.True(_store.Apply(new Set(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value), ttlMs), Ann).Succeeded);
}
