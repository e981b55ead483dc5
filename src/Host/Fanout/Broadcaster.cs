using AdvoCache.Core;
using AdvoCache.Host.Connections;
using AdvoCache.Host.Frames;
using AdvoCache.Log;
using AdvoCache.Wire;

namespace AdvoCache.Host.Fanout;

/// <summary>
/// Tells this node's connections what happened to their sheets, in log order: each change is encoded once and goes to the sheet's
/// feed. Owned by the applier: everything here but <see cref="EntryApplied"/> runs under the store's gate, and nothing here waits for a connection.
/// </summary>
internal sealed class Broadcaster(ReplicaStream replicas, IdleIndex idle, Deliveries deliveries, Backpressure backpressure) : IApplyListener
{
    private readonly Dictionary<SheetNumber, SheetFeed> _bySheet = [];
    private readonly Dictionary<SessionId, ClientConnection> _bySession = [];
    private readonly List<ClientConnection> _toFlush = [];
    private readonly WriteGroup _here = new();
    private readonly HashSet<ClientConnection> _all = [];

    /// <summary>Made since the last entry.</summary>
    private int _replies;

    /// <summary>So few are written by the applier itself: another thread would take longer to wake, and costs as much as several.</summary>
    private const int MaxRepliesHere = 64;

    /// <summary>Everything asked of a node that is cut off is answered at once; this is for clients that do not read.</summary>
    private static readonly TimeSpan CutOffGrace = TimeSpan.FromSeconds(1);

    internal SheetUses Uses { get; } = new();

    /// <summary>Connections that are open on this node, whatever they have opened.</summary>
    internal int Connections
    {
        get
        {
            lock (_all)
                return _all.Count;
        }
    }

    /// <summary>Finds out which clients are gone without a word, and frees what their bursts have left.</summary>
    internal async Task KeepAliveAsync(TimeProvider time, CancellationToken token)
    {
        using var timer = new PeriodicTimer(KeepAlive.Beat, time);
        while (await timer.WaitForNextTickAsync(token))
        {
            foreach (var connection in AllConnections())
                connection.Beat();
        }
    }

    internal void Remember(ClientConnection connection)
    {
        lock (_all)
            _all.Add(connection);
    }

    internal void Forget(ClientConnection connection)
    {
        lock (_all)
            _all.Remove(connection);
        if (connection.IsReplica)
            connection.Node.Read((replicas, connection), static (_, work) => work.replicas.Detach(work.connection));
    }

    private ClientConnection[] AllConnections()
    {
        lock (_all)
            return [.. _all];
    }

    /// <summary>Asks every client, or those meant, to open again.</summary>
    private void EndAll(ReadOnlySpan<byte> reason, Predicate<ClientConnection>? isMeant = null)
    {
        foreach (var connection in AllConnections())
        {
            if (isMeant is null || isMeant(connection))
                connection.EndWith(CloseCodes.ServiceRestart, reason);
        }
    }

    /// <summary>Asks every client to go elsewhere, once what it has asked is answered.</summary>
    internal void SendAllAway(ushort code, byte[] reason, TimeSpan limit)
    {
        foreach (var connection in AllConnections())
            connection.SendAway(code, reason, limit);
    }

    /// <summary>The connection has the sheet open; if it subscribes, it hears every change from now on.</summary>
    internal void Attach(ClientConnection connection, SessionId session, Sheet sheet, bool subscribes)
    {
        _bySession[session] = connection;
        if (!_bySheet.TryGetValue(sheet.Number, out var feed))
            _bySheet.Add(sheet.Number, feed = new());
        connection.Pace = feed.Pace;
        if (subscribes)
            feed.Join(connection.Outbox);
    }

    /// <summary>The connection wants to learn the index also when nothing happens to its sheet.</summary>
    internal void TellIndexWhenIdle(ClientConnection connection) => idle.Attach(connection);

    /// <summary>The connection is being told an index. Under the store's gate.</summary>
    internal void ToldIndex(ClientConnection connection) => idle.Told(connection);

    internal void AttachReplica(ClientConnection connection) => replicas.Attach(connection);

    /// <summary>Flushes the connection once the entry being applied is through.</summary>
    internal void FlushLater(ClientConnection connection)
    {
        _replies++;
        if (connection.FlushIsDue)
            return;
        connection.FlushIsDue = true;
        _toFlush.Add(connection);
    }

    public void Happened(in Event happened, bool answered)
    {
        switch (happened.Kind)
        {
            case EventKind.KeySet or EventKind.KeyDeleted or EventKind.PrefixDeleted or EventKind.SuffixDeleted:
                Tell(happened, answered ? happened.By : SessionId.None);
                break;
            case EventKind.KeyEvicted or EventKind.KeyExpired:
                Tell(happened, SessionId.None);
                break;
            case EventKind.LockTaken or EventKind.LockWaitExpired:
                if (_bySession.TryGetValue(happened.By, out var asker))
                    asker.LockWait.Take()?.Decided(happened);
                break;
            case EventKind.SessionEnded:
                Detach(happened.By, happened.Sheet);
                break;
            case EventKind.WritersSlowed:
                _bySheet.GetValueOrDefault(happened.Sheet.Number)?.Pace.Slow(happened.Sheet.Collaborators);
                break;
            case EventKind.SheetDropped:
                _bySheet.Remove(happened.Sheet.Number);
                break;
            default:
                break;
        }
        Uses.Happened(happened);
        replicas.Tell(happened, this);
    }

    public void EntryApplied()
    {
        foreach (var connection in _toFlush)
        {
            connection.FlushIsDue = false;
            if (_replies <= MaxRepliesHere)
                _here.Add(connection.Outbox);
            else
                connection.Flush();
        }
        _here.Write();
        _toFlush.Clear();
        _replies = 0;
        deliveries.Go();
    }

    public void StateReplaced()
    {
        Uses.StateReplaced();
        _bySheet.Clear();
        _bySession.Clear();
        idle.Clear();
        EndAll("this node was behind, reconnect"u8);
    }

    /// <summary>The sessions of earlier runs are lost. A client that has just come back belongs to the new one.</summary>
    public void RunLost() => EndAll(
        "this node was cut off, reconnect"u8,
        static connection => connection.ProposedSession != SessionId.None && connection.ProposedSession.Node != connection.Node.Run);

    public void CutOff() => SendAllAway(CloseCodes.TryAgainLater, Refusals.CutOffReason, CutOffGrace);

    private void Tell(in Event happened, SessionId except)
    {
        if (!_bySheet.TryGetValue(happened.Sheet.Number, out var feed))
            return;
        var sender = except != SessionId.None && _bySession.TryGetValue(except, out var connection) && connection.Outbox.Feed is not null ? connection.Outbox : null;
        if (!feed.IsHeardBeside(sender))
            return;
#if PLANTED_BUGS
        if (Planted.Has(Planted.DroppedBroadcast) && happened.Index.Value % 97 == 0)
            return;
#endif
        var message = Scratch.Take();
        ChangeMessage.Write(message, new(happened.Kind, happened.Index, happened.Content));
        feed.Tell(message.WrittenSpan, sender);
        idle.Told(feed);
        backpressure.Told(feed, happened.Sheet.Number, happened.Sheet.Collaborators, message.WrittenCount);
        deliveries.Add(feed);
    }

    private void Detach(SessionId session, Sheet sheet)
    {
        if (!_bySession.Remove(session, out var connection))
            return;
        connection.Outbox.Feed?.Leave(connection.Outbox);
        idle.Detach(connection);
        connection.SessionEnded();
    }
}
