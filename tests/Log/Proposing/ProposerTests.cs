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
        await using var node = await OneOfThree.OpenAsync();
        await node.Raft.SetVotersAsync(node.Members.Table);
        var proposer = Propose(node, node.Submissions);

        void Submit(bool own, byte[] value)
        {
            var submissions = own ? node.Submissions : new(TimeProvider.System, TimeSpan.FromSeconds(5));
            Assert.True(submissions.TrySubmit(new Set("key".Utf8(), value, 1000), new(1), SessionId.None, new Unawaited()));
            if (own)
                return;
            var parcel = new ArrayBufferWriter<byte>();
            submissions.TakeUnsent()!.WriteTo(parcel);
            proposer.Receive(new(parcel.WrittenSpan, commands: 1));
        }

        for (var i = 0; i < 3 * Proposer.MaxEntriesInFlight; i++)
            Submit(!ownComesAlone, new byte[Proposer.MaxEntryBytes]);
        Submit(ownComesAlone, "the lone one".Utf8());
        using var over = new CancellationTokenSource();
        var proposing = proposer.RunAsync(over.Token);

        Assert.Equal(Proposer.MaxEntriesInFlight, node.Log.LastEntryIndex);
        var entries = new ArrayBufferWriter<byte>();
        Assert.True(node.Log.TryWriteMessage(entries, RaftRequest.Append, 0, after: 0, int.MaxValue, completesMajority: false, out _, out _));
        Assert.True(entries.WrittenSpan.IndexOf("the lone one"u8) > 0);
        await over.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => proposing);
    }

    private static Proposer Propose(OneOfThree node, SubmissionQueue submissions)
        => new(node.Log, node.Raft.Replication, 0, submissions, new(), new(TimeProvider.System), static () => new(1), Quiet.Logger);
}
