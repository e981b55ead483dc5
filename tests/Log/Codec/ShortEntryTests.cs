using AdvoCache.Core;
using AdvoCache.Log;
using AdvoCache.Tests.Core;
using AdvoCache.Tests.Log.Submitting;

namespace AdvoCache.Tests.Log.Codec;

/// <summary>Which entries may be applied on a thread that heartbeats wait for.</summary>
public sealed class ShortEntryTests
{
    private static readonly NodeRun Run = new(7);
    private static readonly Moment Stamp = new(100);

    [Fact]
    public void Sets_and_deletes_are_short()
        => Assert.True(IsShort(Entry(static parcel =>
        {
            Add(parcel, new Set("key".Utf8(), "value".Utf8(), TtlMs: 0));
            Add(parcel, new Delete("key".Utf8()));
        }), Moment.Never));

    [Fact]
    public void One_command_that_walks_a_sheet_makes_an_entry_long()
        => Assert.False(IsShort(Entry(static parcel =>
        {
            Add(parcel, new Set("key".Utf8(), "value".Utf8(), TtlMs: 0));
            Add(parcel, new DeleteByPrefix("k".Utf8()));
        }), Moment.Never));

    [Fact]
    public void An_entry_is_long_when_something_ends_with_it()
    {
        var entry = Entry(static parcel => Add(parcel, new Set("key".Utf8(), "value".Utf8(), TtlMs: 0)));
        Assert.False(IsShort(entry, Stamp));
        Assert.True(IsShort(entry, new(Stamp.Milliseconds + 1)));
    }

    [Fact]
    public void What_cannot_be_read_is_not_short()
    {
        var entry = Entry(static parcel => Add(parcel, new Set("key".Utf8(), "value".Utf8(), TtlMs: 0)));
        for (var length = 0; length < entry.Length; length++)
            Assert.False(IsShort(entry.AsMemory(0, length), Moment.Never) && length > EntryCodec.HeaderBytes + 2);
    }

    [Theory]
    [InlineData(100, 100, true)]
    [InlineData(200, 100, false)]
    [InlineData(16, 4096, true)]
    [InlineData(32, 4096, false)]
    [InlineData(1, 100_000, true)]
    public void Long_values_count_for_less_than_their_bytes(int sets, int valueBytes, bool isShort)
        => Assert.Equal(isShort, IsShort(Entry(parcel =>
        {
            for (var set = 0; set < sets; set++)
                Add(parcel, new Set("key".Utf8(), new byte[valueBytes], TtlMs: 0));
        }), Moment.Never));

    /// <summary>Every few of them are an entry to be found and heated.</summary>
    [Fact]
    public void The_bytes_of_touches_count_in_full()
        => Assert.False(IsShort(Entry(static parcel => Add(parcel, new Touch(new byte[ApplyLoop.BudgetBytes]))), Moment.Never));

    [Fact]
    public void Entries_use_up_one_budget_together()
    {
        var entry = Entry(static parcel => Add(parcel, new Set("key".Utf8(), new byte[100], TtlMs: 0)));
        var budget = 150;
        Assert.True(EntryReader.IsShort(entry, Moment.Never, ref budget));
        Assert.False(EntryReader.IsShort(entry, Moment.Never, ref budget));
    }

    private static bool IsShort(ReadOnlyMemory<byte> entry, Moment nextDue)
    {
        var budget = ApplyLoop.BudgetBytes;
        return EntryReader.IsShort(entry, nextDue, ref budget);
    }

    private static byte[] Entry(Action<Parcel> fill)
    {
        var parcel = new Parcel(Run);
        fill(parcel);
        return Entries.Of(Stamp, parcel);
    }

    private static void Add<TCommand>(Parcel parcel, TCommand command)
        where TCommand : struct, ICommand<TCommand>
        => parcel.Add(command, new(Run, 1), new Waiter(), (ulong)parcel.Count + 1, deadlineMs: 0);
}
