using AdvoCache.Core;
using AdvoCache.Log;
using AdvoCache.Wire;

namespace AdvoCache.Host.Connections;

/// <summary>
/// Gets that go through the log between their connection's writes, so that neither waits for the other (docs/adr/0067). The applier answers them from the state at their place.
/// Taken from its connection's pool and put back when the replies are queued.
/// </summary>
internal sealed class PendingGets(ClientConnection connection) : Submission
{
    private ReadBatch _gets = new();

    internal int BufferBytes => _gets.BufferBytes;

    /// <summary>Takes the batch on, and leaves the one that it had in its place.</summary>
    internal void Swap(ref ReadBatch batch) => (_gets, batch) = (batch, _gets);

    protected override void Applied(in Reply reply)
    {
        if (reply.Sheet is { } sheet)
        {
            connection.Node.Read((gets: this, sheet), static (store, asked) => asked.gets.Answer(store, asked.sheet));
        }
        else
        {
            RefuseAll(Refusals.SessionLostText);
            connection.SessionEnded();
        }
        Return();
    }

    /// <summary>A get changes nothing that its client would have to ask about.</summary>
    protected override void Failed(bool maybe)
    {
        RefuseAll(Refusals.UnavailableText(connection.Node));
        Return();
    }

    /// <summary>The applier can wait for no client, and copies little for one. The replies that are too much for that are encoded when their turn comes.</summary>
    private bool Answer(SheetStore store, Sheet sheet)
    {
        var (use, now) = (connection.Services.Broadcaster.Uses.Of(sheet.Number), Moment.Later(store.Now, connection.Node.Clock.Now));
        var room = connection.Outbox.RoomHere;
        List<(FoundValue Found, byte[] Id)>? later = null;
        for (var get = 0; get < _gets.Count; get++)
        {
            var found = store.TryFindLive(sheet, _gets.Key(get), out var entry) ? FoundValue.Of(entry, _gets[get].WithTtl ? now : null) : default;
            use.CountGet(found.IsMiss);
            room -= found.Content.Length + _gets.Id(get).Length + FoundValue.ReplyBytes;
            if (room >= 0)
            {
                connection.Answer(found.ToReply(_gets.Id(get), store.Index));
                continue;
            }
            (later ??= new(_gets.Count - get)).Add((found, _gets.Id(get).ToArray()));
            if (found.IsMiss)
                connection.Services.Counts.Refused(ErrorCode.NotFound);
        }
        if (later is not null)
        {
            var replies = new GetReplies(later, store.Index, sheet.Entries.Lend(store.Index));
            connection.Outbox.Deferred(replies, later.Sum(static reply => (long)reply.Found.Content.Length + reply.Id.Length + FoundValue.ReplyBytes));
            connection.Services.Broadcaster.ToldIndex(connection);
        }
        connection.Services.Broadcaster.FlushLater(connection);
        return true;
    }

    private void RefuseAll(ReadOnlySpan<byte> why)
    {
        connection.RefuseReads(_gets, first: 0, why);
        connection.Flush();
    }

    private void Return()
    {
        var count = _gets.Count;
        _gets.Clear();
        connection.Finished(this, count);
    }
}
