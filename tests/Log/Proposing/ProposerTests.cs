using System.Buffers;
using AdvoCache.Core;
using AdvoCache.Log;
using AdvoCache.Tests.Core;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Proposing;

public sealed class ProposerTests
{
    /// <summary>What is in the log may still take effect; what is not, did not happen when its client hears that its time is over.</summary>
    [Fact]
    public async Task While_nothing_is_committed_few_entries_are_made()
    {
        await using var node = await OneOfThree.OpenAsync();
        await node.Raft.SetVotersAsync(node.Members.Table);

        // Each fills an entry.
        for (var i = 0; i < 3 * Proposer.MaxEntriesInFlight; i++)
            Assert.True(node.Submissions.TrySubmit(new Set("key".Utf8(), new byte[Proposer.MaxEntryBytes], 1000), new(1), SessionId.None, new Unawaited()));
        using var over = new CancellationTokenSource();
        var proposing = Propose(node, node.Submissions).RunAsync(over.Token);

        Assert.Equal(Proposer.MaxEntriesInFlight, node.Log.LastEntryIndex);
        await node.Log.CommitAsync(1, CancellationToken.None);
        await Eventually.Until("one more takes its place", () => node.Log.LastEntryIndex == Proposer.MaxEntriesInFlight + 1);
        await over.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => proposing);
    }

    /// <summary>On a long way it would take two round trips then.</summary>
    [Fact]
    public async Task With_no_majority_nearby_a_write_does_not_wait_for_the_one_before()
    {
        await using var node = await OneOfThree.OpenAsync();
        await node.Raft.SetVotersAsync(node.Members.Table);
        using var over = new CancellationTokenSource();
        var submissions = new SubmissionQueue(TimeProvider.System, TimeSpan.FromSeconds(5)) { Work = new(holdMs: long.MaxValue) };
        var proposing = Propose(node, submissions).RunAsync(over.Token);

        for (var written = 1; written <= 3; written++)
        {
            Assert.True(submissions.TrySubmit(new Set("key".Utf8(), "1".Utf8(), 1000), new(1), SessionId.None, new Unawaited()));
            await Eventually.Until("it is in the log", () => node.Log.LastEntryIndex == written);
        }
        await over.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => proposing);
    }

    /// <summary>Either side alone could fill one entry after the other.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task What_this_node_and_what_the_others_submit_comes_in_turn(bool ownComesAlone)
    {
        var entries = await FirstEntries(
            [.. Enumerable.Repeat((!ownComesAlone, new byte[Proposer.MaxEntryBytes]), 3 * Proposer.MaxEntriesInFlight), (ownComesAlone, "the lone one".Utf8())]);

        Assert.True(entries.Span.IndexOf("the lone one"u8) > 0);
    }

    [Fact]
    public async Task Small_parcels_of_the_others_get_twice_the_bytes_of_a_full_one_of_this_node()
    {
        var (own, other) = ("own-value".PadRight(1024).Utf8(), "other-value".PadRight(1024).Utf8());

        var entries = await FirstEntries([.. Enumerable.Repeat((true, own), 500), .. Enumerable.Repeat((false, other), 500)]);

        var fromTheirTurn = entries.Span[entries.Span.IndexOf(other)..];
        var theirTurn = fromTheirTurn[..fromTheirTurn.IndexOf(own)];
        Assert.InRange(theirTurn.Length, 2 * Parcel.MaxBytes, (2 * Parcel.MaxBytes) + 2048);
    }

    [Theory]
    [InlineData(100, 1)]
    [InlineData(200, 1)]
    [InlineData(300, 2)]
    [InlineData(4096, 2)]
    public async Task An_entry_has_one_full_parcel_of_short_values_or_two_of_long_ones(int valueBytes, int parcels)
    {
        var sets = 3 * Proposer.MaxEntriesInFlight * Parcel.MaxBytes / valueBytes;

        var entries = await FirstEntries([.. Enumerable.Repeat((true, new byte[valueBytes]), sets)]);

        Assert.Equal(parcels, Math.Round((double)entries.Length / Proposer.MaxEntriesInFlight / Parcel.MaxBytes));
    }

    /// <summary>What enters the log of sets that all wait, while nothing is committed. Each of the others' is a parcel.</summary>
    private static async Task<ReadOnlyMemory<byte>> FirstEntries((bool IsOwn, byte[] Value)[] sets)
    {
        await using var node = await OneOfThree.OpenAsync();
        await node.Raft.SetVotersAsync(node.Members.Table);
        var proposer = Propose(node, node.Submissions);
        foreach (var (isOwn, value) in sets)
        {
            var submissions = isOwn ? node.Submissions : new(TimeProvider.System, TimeSpan.FromSeconds(5));
            Assert.True(submissions.TrySubmit(new Set("key".Utf8(), value, 1000), new(1), SessionId.None, new Unawaited()));
            if (isOwn)
                continue;
            var parcel = new ArrayBufferWriter<byte>();
            submissions.TakeUnsent()!.WriteTo(parcel);
            proposer.Receive(new(parcel.WrittenSpan, commands: 1));
        }
        using var over = new CancellationTokenSource();
        var proposing = proposer.RunAsync(over.Token);

        Assert.Equal(Proposer.MaxEntriesInFlight, node.Log.LastEntryIndex);
        var entries = new ArrayBufferWriter<byte>();
        Assert.True(node.Log.TryWriteMessage(entries, RaftRequest.Append, 0, after: 0, int.MaxValue, completesMajority: false, out _, out _));
        await over.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => proposing);
        return entries.WrittenMemory;
    }

    private static Proposer Propose(OneOfThree node, SubmissionQueue submissions)
        => new(node.Log, node.Raft.Replication, 0, submissions, new(), new(TimeProvider.System), new(static () => 0, long.MaxValue), static () => new(1), Quiet.Logger);
}
