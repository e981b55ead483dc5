using AdvoCache.Core;
using AdvoCache.Host.Connections;
using AdvoCache.Host.Fanout;
using AdvoCache.Log;
using AdvoCache.Wire;

namespace AdvoCache.Host.Actions;

/// <summary>
/// Carries out batches of reads: one confirmation for all, then each against the store as it is. Replies are queued under the store's
/// gate, so a connection hears them in their place among the changes.
/// </summary>
internal sealed class Reads(CacheNode node, SheetUses uses)
{
    /// <summary>After so many bytes of values the rest of a batch waits for a write: others have their turn, and can use the same blocks (docs/adr/0098, 0101).</summary>
    private const int TurnBytes = 128 * 1024;

    /// <summary>After so many a reader writes its replies itself, or leaves the rest to a thread that may.</summary>
    private const int LittleBytes = 32 * 1024;

    /// <summary>A full batch of such values is half of what the applier copies for a client, so to take shorter ones for that long does little harm.</summary>
    private const int ShortValueBytes = Outbox.MaxCopiedBytes / ReadBatch.MaxReads / 2;

    /// <summary>Completes when the batch may be answered; false: no majority has confirmed it in time.</summary>
    internal ValueTask<bool> ConfirmAsync(ClientConnection connection, ReadBatch batch)
    {
        if (!batch.NeedsConfirmation)
            return new(true);
        // A follower's touches travel with its request for confirmation, so they are in the log before any later write of anybody.
        batch.IsTouched = !node.IsLeading;
        if (batch.IsTouched)
            node.Read((this, connection, batch), static (store, work) => work.Item1.TouchAll(store, work.connection, work.batch));
        return node.PassReadBarrierAsync(batch.Gets);
    }

    /// <summary>Answers a batch, with what came of <see cref="ConfirmAsync"/>.</summary>
    internal async ValueTask AnswerAsync(ClientConnection connection, ReadBatch batch, bool isConfirmed)
    {
        if (!isConfirmed)
        {
            RefuseFrom(0, connection, batch);
            return;
        }

        // One moment for the whole batch: what is due by then is ended once, however much comes due meanwhile.
        var now = node.Clock.Now;
        for (var next = 0; next < batch.Count;)
        {
            // A client that asks faster than it reads waits here, not the applier.
            if (batch.CopiedBytes >= TurnBytes)
            {
                connection.Outbox.FlushHere();
                await connection.Outbox.NextWriteAsync();
                batch.CopiedBytes = 0;
                await ReadScheduler.NextTurnAsync();
            }
            else if (IsTurnOver(batch))
            {
                await ReadScheduler.NextTurnAsync();
            }
            await connection.Outbox.HasRoomAsync();
            var work = new Work(this, connection, batch, next, now);
            (next, var isDue) = node.Read(work, static (store, work) => work.Reads.AnswerFrom(store, work));
            if (!isDue)
                continue;
            if (!await node.EvictDueAsync())
            {
                RefuseFrom(next, connection, batch);
                return;
            }
            // The leader may have set the clock back.
            now = Moment.Earlier(now, node.Clock.Now);
        }
        // In the writers' line a crowd would hold all its blocks at once.
        if (batch.CopiedBytes >= LittleBytes && batch.MayTakeWholeTurn)
            connection.Outbox.FlushHere();
    }

    /// <summary>About how long the replies to a batch of gets would be now, if no value were shorter than so many bytes.</summary>
    /// <remarks>Where a sheet has only had short values, each is taken for its longest: to look them up is to wait for the applier (docs/adr/0130).</remarks>
    internal long ReplyBytes(ClientConnection connection, ReadBatch batch, int leastValueBytes)
    {
        var valueBytes = connection.Opened?.LongestValue.Value is <= ShortValueBytes and int longest
            ? (long)batch.Count * Math.Max(longest, leastValueBytes)
            : node.Read((connection, batch, leastValueBytes), static (store, asked) => ValueBytes(store, asked.connection, asked.batch, asked.leastValueBytes));
        return valueBytes + batch.Bytes + (batch.Count * FoundValue.ReplyBytes);
    }

    private static bool IsTurnOver(ReadBatch batch) => batch.CopiedBytes >= LittleBytes && (batch.CopiedBytes >= TurnBytes || !batch.MayTakeWholeTurn);

    private static long ValueBytes(SheetStore store, ClientConnection connection, ReadBatch batch, int leastBytes)
    {
        if (!TryFindSheet(store, connection, out var sheet))
            return 0;
        var bytes = 0L;
        Span<int> room = stackalloc int[Lookahead.MaxKeys];
        for (var first = 0; first < batch.Count; first += room.Length)
        {
            foreach (var slot in FindSlots(store, sheet, batch, first, room))
                bytes += Math.Max(leastBytes, sheet.Entries.TryFind(slot, out var entry) ? entry.Value.Length : 0);
        }
        return bytes;
    }

    private bool TouchAll(SheetStore store, ClientConnection connection, ReadBatch batch)
    {
        if (!TryFindSheet(store, connection, out var sheet))
            return false;
        Span<int> room = stackalloc int[Lookahead.MaxKeys];
        for (var first = 0; first < batch.Count; first += room.Length)
            node.Touch(sheet.Number, FindSlots(store, sheet, batch, first, room));
        return true;
    }

    /// <summary>The slots of the next reads, as many as there is room for. They are found together, so that they wait for memory together.</summary>
    private static Span<int> FindSlots(SheetStore store, Sheet sheet, ReadBatch batch, int first, Span<int> room)
    {
        var slots = room[..Math.Min(room.Length, batch.Count - first)];
        if (slots.Length >= Lookahead.MinKeys)
            LookAhead(store, sheet, batch, first, first + slots.Length);
        for (var i = 0; i < slots.Length; i++)
            slots[i] = batch[first + i].Action == RequestAction.Get && store.TryFindLive(sheet, batch.Key(first + i), out var entry) ? entry.Slot : Entry.NoSlot;
        return slots;
    }

    private static void LookAhead(SheetStore store, Sheet sheet, ReadBatch batch, int first, int end)
    {
        var ahead = new Lookahead(store);
        for (var read = first; read < end; read++)
            ahead.AddGet(sheet, batch.Key(read));
        _ = ahead.Read();
    }

    /// <summary>Answers the next few in order, until something due must be ended first, the turn is over or the outbox is full; tells the first read left and whether something is due.</summary>
    private (int Next, bool IsDue) AnswerFrom(SheetStore store, in Work work)
    {
        var (connection, batch) = (work.Connection, work.Batch);
        if (!TryFindSheet(store, connection, out var sheet))
        {
            RefuseFrom(work.Next, connection, batch);
            return (batch.Count, false);
        }
        var use = uses.Of(sheet.Number);
        var next = work.Next;
        var slots = FindSlots(store, sheet, batch, next, stackalloc int[Lookahead.MaxKeys]);
        if (!batch.IsTouched)
            node.Touch(sheet.Number, slots);
        for (; next < work.Next + slots.Length && !IsTurnOver(batch) && connection.Outbox.HasRoom; next++)
        {
            if (batch[next].Action == RequestAction.Dump)
            {
                if (store.Expiry.NextDue <= work.Now && store.Now < work.Now)
                    return (next, true);
                var contents = connection.Services.Contents;
                var content = batch[next].WithTtl ? new(contents.Unshared(sheet, store, work.Now)) : contents.Of(sheet, store, inOrder: true);
                connection.Outbox.Deferred(new DumpMessage(content, store.Index, batch.Id(next).ToArray(), connection.Over), content.Bytes);
                connection.Services.Broadcaster.ToldIndex(connection);
            }
            else if (!TryAnswerGet(store, sheet, use, next, slots[next - work.Next], work))
            {
                return (next, true);
            }
        }
        return (next, false);
    }

    private static bool TryAnswerGet(SheetStore store, Sheet sheet, SheetUse use, int read, int slot, in Work work)
    {
        var (connection, batch) = (work.Connection, work.Batch);
        var isThere = sheet.Entries.TryFind(slot, out var entry);
        if (isThere && entry.ExpiresAt <= work.Now)
            return false;
        var found = isThere ? FoundValue.Of(entry, batch[read].WithTtl ? work.Now : null) : default;
        use.CountGet(found.IsMiss);
        var reply = found.ToReply(batch.Id(read), store.Index);
        if (reply.Value.Length > LongValue.SliceBytes)
        {
            AnswerInParts(connection, reply, new(found.Content, sheet.Entries.Lend(store.Index)));
            return true;
        }
        connection.Answer(reply);
        batch.CopiedBytes += reply.Value.Length;
        return true;
    }

    private static void AnswerInParts(ClientConnection connection, scoped in ReplyFields reply, LongValue message)
    {
        Messages.WriteReply(message.Template, reply with { Value = LongValue.Placeholder });
        connection.Outbox.Deferred(message, message.Template.WrittenCount + reply.Value.Length);
        connection.Services.Broadcaster.ToldIndex(connection);
    }

    private void RefuseFrom(int next, ClientConnection connection, ReadBatch batch) => connection.RefuseReads(batch, next, Refusals.UnavailableText(node));

    private static bool TryFindSheet(SheetStore store, ClientConnection connection, [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out Sheet? sheet)
    {
        sheet = null;
        return connection.Opened is { } opened && store.TryFindSheet(opened.Number, out sheet);
    }

    private readonly record struct Work(Reads Reads, ClientConnection Connection, ReadBatch Batch, int Next, Moment Now);
}
