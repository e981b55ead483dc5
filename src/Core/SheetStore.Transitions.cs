namespace AdvoCache.Core;

/// <summary>The steps that commands are made of. Each keeps the store's parts in agreement and records what happened.</summary>
public sealed partial class SheetStore
{
    internal Sheet CreateSheet(byte[] name, byte[] passwordHash, int capacity)
    {
        var sheet = new Sheet(new(++LastSheetNumber), name, passwordHash, capacity);
        _sheetsByName.Add(name, sheet);
        _sheetsByNumber.Add(sheet.Number, sheet);
        Record(EventKind.SheetCreated, sheet, SessionId.None, name);
        return sheet;
    }

    internal void OpenSession(SessionId id, Sheet sheet)
    {
        var session = new Session(id, sheet);
        _sessions.Add(id, session);
        sheet.Sessions.AddLast(session.Place);
        Record(EventKind.SessionOpened, sheet, id, []);
    }

    /// <summary>
    /// Frees the session's locks, unless they are to live out their time without it, and takes it off its sheet, which waits <paramref name="lingerMs"/> for one that vanished.
    /// </summary>
    internal void EndSession(Session session, long lingerMs, bool keepLocks = false)
    {
        StopWaiting(session);
        while (session.FirstLock is { } held)
        {
            if (keepLocks)
                session.Sheet.Locks.Orphan(held);
            else
                FreeLock(held);
        }
        var sheet = session.Sheet;
        _sessions.Remove(session.Id);
        sheet.Sessions.Remove(session.Place);
        Record(EventKind.SessionEnded, sheet, session.Id, []);
        if (lingerMs > 0)
            LingerUntil(sheet, Now.After(lingerMs));
        DropIfAbandoned(sheet);
    }

    /// <summary>Has the sheets in which the node's sessions hold locks linger until those end. The order does not show: the latest end counts.</summary>
    internal void LingerForLocksOf(NodeRun run)
    {
        foreach (var session in _sessions.Values.Where(session => session.Id.Node == run))
        {
            for (var held = session.FirstLock; held is not null; held = held.NextOfOwner)
            {
                if (held.ExpiresAt > Now)
                    LingerUntil(session.Sheet, held.ExpiresAt);
            }
        }
    }

    /// <summary>The order does not show: that of the expiry index is total.</summary>
    internal void ProlongLingering(long ms, Moment latest)
    {
        foreach (var sheet in _sheetsByNumber.Values)
        {
            if (sheet.IsLingering(Now))
                LingerUntil(sheet, sheet.Linger.ExpiresAt.After(ms) is var end && end < latest ? end : latest);
        }
    }

    internal void Put(Sheet sheet, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, Moment end, SessionId by, bool jittered = false)
    {
        var entries = sheet.Entries;
        SizeBytes -= entries.SizeBytes;
        var entry = entries.Put(key, value, CommandIndex);
        SizeBytes += entries.SizeBytes;
        entries.EndAt(entry, end);
        sheet.LastChange = TakeIndex();
        _events.Add(new(EventKind.KeySet, sheet, sheet.LastChange, by, entry.Content, Jittered: jittered));

        // The new entry is the hottest and the capacity at least one, so it is never its own victim.
        while (entries.Count > sheet.Capacity && entries.Count > 1)
            RemoveEntry(entries.Coldest, EventKind.KeyEvicted, by);
        FollowFirstEnd(sheet);
    }

    /// <summary>To be called when the ends of a sheet's entries may have changed.</summary>
    internal void FollowFirstEnd(Sheet sheet)
    {
        var (at, version) = sheet.Entries.FirstEnd;
        var first = sheet.FirstEnd;
        if (first.ExpiresAt == at && first.Version == version)
            return;
        first.Version = version;
        Expiry.Schedule(first, at);
    }

    internal void RemoveEntry(in Entry entry, EventKind why, SessionId by)
    {
        var (sheet, key) = (entry.Sheet, entry.Content.KeyAlone);
        SizeBytes -= sheet.Entries.SizeBytes;
        sheet.Entries.Remove(entry);
        SizeBytes += sheet.Entries.SizeBytes;
        FollowFirstEnd(sheet);
        Record(why, sheet, by, key);
    }

    /// <summary>Evicts the coldest entry of the largest sheet until all of them are that small, or <see cref="MaxExpiriesPerAdvance"/> are gone.</summary>
    internal void EvictTo(long bytes)
    {
        if (SizeBytes <= bytes)
            return;
        var largest = new PriorityQueue<Sheet, (long, long)>(
            _sheetsByNumber.Values.Where(static sheet => sheet.Entries.Count > 0).Select(static sheet => (sheet, LargestFirst(sheet))));
        for (var evicted = 0; SizeBytes > bytes && evicted < MaxExpiriesPerAdvance && largest.TryDequeue(out var sheet, out _); evicted++)
        {
            RemoveEntry(sheet.Entries.Coldest, EventKind.KeyEvicted, SessionId.None);
            if (sheet.Entries.Count > 0)
                largest.Enqueue(sheet, LargestFirst(sheet));
        }

        // Two of the same size go by their numbers, so that all nodes agree.
        static (long, long) LargestFirst(Sheet sheet) => (-sheet.Entries.SizeBytes, sheet.Number.Value);
    }

    /// <summary>Removes the keys that match, hottest first, without an event each; answers how many of them were live.</summary>
    internal long RemoveWhere(Sheet sheet, ReadOnlySpan<byte> affix, AffixMatch matches)
    {
        var slots = AffixSearch.Find(sheet.Entries, affix, matches);
        var live = slots.Length;
        // Mostly none has ended, and each slot is a wait for memory.
        if (sheet.Entries.FirstEnd.At <= Now)
        {
            foreach (var slot in slots)
                live -= sheet.Entries[slot].ExpiresAt > Now ? 0 : 1;
        }
        SizeBytes -= sheet.Entries.SizeBytes;
        sheet.Entries.Remove(slots);
        SizeBytes += sheet.Entries.SizeBytes;
        FollowFirstEnd(sheet);
        return live;
    }

    internal void SetMembers(byte[] table, LogIndex version) => (Members, MembersVersion) = (table, version);

    internal void JoinNode(JoinedNode node) => _nodes.Add(node);

    /// <summary>Ends the node's sessions in the order of their numbers.</summary>
    internal long LoseNode(NodeRun run, long lingerMs, bool keepLocks = false)
    {
        if (_nodes.RemoveAll(node => node.Run == run) == 0)
            return 0;
        var lost = _sessions.Values.Where(session => session.Id.Node == run).ToArray();
        Array.Sort(lost, static (left, right) => left.Id.Number.CompareTo(right.Id.Number));
        // All of them first: a lost session's lock is for the living.
        foreach (var session in lost)
            StopWaiting(session);
        foreach (var session in lost)
            EndSession(session, lingerMs, keepLocks);
        return lost.Length;
    }

    internal void Record(EventKind kind, Sheet sheet, SessionId by, byte[] key) => Record(kind, sheet, by, KeyAndValue.Of(key));

    private void Record(EventKind kind, Sheet sheet, SessionId by, in KeyAndValue content)
    {
        var index = TakeIndex();
        if (kind.ChangesContent())
            sheet.LastChange = index;
        _events.Add(new(kind, sheet, index, by, content));
    }

    /// <summary>Or longer, if it does already.</summary>
    private void LingerUntil(Sheet sheet, Moment end)
    {
        // "Never" stands for not lingering at all, so a wait without end is over in the last moment before it.
        var until = end == Moment.Never ? new(long.MaxValue - 1) : end;
        if (!sheet.IsLingering(Now) || until > sheet.Linger.ExpiresAt)
            Expiry.Schedule(sheet.Linger, until);
    }

    private void DropIfAbandoned(Sheet sheet)
    {
        if (sheet.Collaborators > 0 || sheet.IsLingering(Now))
            return;
        foreach (var held in sheet.Locks.InOrder())
            FreeLock(held);
        Expiry.Remove(sheet.FirstEnd);
        Expiry.Remove(sheet.Linger);
        SizeBytes -= sheet.Entries.SizeBytes;
        _sheetsByName.Remove(sheet.Name);
        _sheetsByNumber.Remove(sheet.Number);
        Record(EventKind.SheetDropped, sheet, SessionId.None, sheet.Name);
    }
}
