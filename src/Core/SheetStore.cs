using System.Diagnostics.CodeAnalysis;

namespace AdvoCache.Core;

/// <summary>
/// The replicated state machine: all sheets, sessions and locks, changed by commands in log order and by nothing else.
/// Invariant: the same sequence of <see cref="Advance"/> and <see cref="Apply"/> calls leads every store to the same digest.
/// Not thread-safe: whoever applies the log owns it.
/// </summary>
public sealed partial class SheetStore
{
    /// <summary>The most things that one advance of time ends; the rest waits for the next, unseen by reads. Also the most that one <see cref="MakeRoom"/> evicts.</summary>
    public const int MaxExpiriesPerAdvance = 4096;

    private readonly Dictionary<byte[], Sheet> _sheetsByName = new(Utf8Comparer.Instance);
    private readonly Dictionary<SheetNumber, Sheet> _sheetsByNumber = [];
    private readonly Dictionary<SessionId, Session> _sessions = [];
    private readonly List<JoinedNode> _nodes = [];
    private readonly List<Event> _events = [];
    private bool _commandIndexTaken = true;

    /// <summary>Cluster time as the log has told it so far.</summary>
    public Moment Now { get; internal set; }

    /// <summary>The index of the last change.</summary>
    public LogIndex Index { get; internal set; }

    /// <summary>The highest leader term seen; entries of a lower one are void.</summary>
    public long Term { get; internal set; }

    /// <summary>The life of the cluster that the state belongs to; none before the first term of a log begins.</summary>
    public ClusterId ClusterId { get; internal set; }

    /// <summary>The index of the command being applied: the version it gives to a key.</summary>
    public LogIndex CommandIndex { get; private set; }

    public ExpiryIndex Expiry { get; } = new();

    public int SheetCount => _sheetsByName.Count;

    public int SessionCount => _sessions.Count;

    /// <summary>The node runs that have joined and are not lost, oldest first.</summary>
    public IReadOnlyList<JoinedNode> Nodes => _nodes;

    /// <summary>What happened since <see cref="ClearEvents"/>, in log order.</summary>
    public List<Event> Events => _events;

    /// <summary>The table of the cluster's members as it was set last; empty while it is the one that the cluster was founded with.</summary>
    public ReadOnlyMemory<byte> Members { get; private set; }

    /// <summary>The index at which the table of members was set last, or none.</summary>
    public LogIndex MembersVersion { get; private set; }

    /// <summary>The slice that a <see cref="CompareDigests"/> named since <see cref="ClearEvents"/>. Told like events, and no state.</summary>
    public StateSlice? ToCompare { get; internal set; }

    /// <summary>What a <see cref="ReportDigest"/> reported since <see cref="ClearEvents"/>. Told like events, and no state.</summary>
    public DigestReport? DigestReport { get; internal set; }

    internal long LastSheetNumber { get; set; }

    public void ClearEvents()
    {
        _events.Clear();
        ToCompare = null;
        DigestReport = null;
    }

    /// <summary>Whether the run takes part. Asked behind every entry, so it makes no garbage.</summary>
    public bool IsJoined(NodeRun run)
    {
        foreach (var node in _nodes)
        {
            if (node.Run == run)
                return true;
        }
        return false;
    }

    public bool TryFindSheet(ReadOnlySpan<byte> name, [NotNullWhen(true)] out Sheet? sheet)
        => _sheetsByName.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name, out sheet);

    public bool TryFindSheet(SheetNumber number, [NotNullWhen(true)] out Sheet? sheet) => _sheetsByNumber.TryGetValue(number, out sheet);

    public bool TryFindSession(SessionId id, [NotNullWhen(true)] out Session? session) => _sessions.TryGetValue(id, out session);

    /// <summary>An entry that has not come to its end by <see cref="Now"/>.</summary>
    public bool TryFindLive(Sheet sheet, ReadOnlySpan<byte> key, out Entry entry)
        => sheet.Entries.TryFind(key, out entry) && entry.ExpiresAt > Now;

    /// <summary>What the entries of all sheets take in memory, see <see cref="LruMap.SizeBytes"/>.</summary>
    public long SizeBytes { get; private set; }

    /// <summary>In an order that is no part of the state.</summary>
    public IEnumerable<Sheet> Sheets => _sheetsByNumber.Values;

    /// <summary>How many entries all sheets have, the bytes of their keys and values, and their free slots. Looks at every sheet.</summary>
    public (long Entries, long Bytes, long FreeSlots) CountEntries()
    {
        var (entries, bytes, free) = (0L, 0L, 0L);
        foreach (var sheet in _sheetsByNumber.Values)
        {
            entries += sheet.Entries.Count;
            bytes += sheet.Entries.Bytes;
            free += sheet.Entries.FreeSlots.Count;
        }
        return (entries, bytes, free);
    }

    /// <summary>The sheets in the order of their creation, from a number on. It sorts the numbers of all, but touches only the sheets that are taken.</summary>
    public IEnumerable<Sheet> SheetsInOrder(SheetNumber first = default)
        => _sheetsByNumber.Keys.Select(static number => number.Value).Where(number => number >= first.Value).Order().Select(number => _sheetsByNumber[new(number)]);

    /// <summary>Notes the term of the entry about to be applied. False: the entry is void, a deposed leader's late append.</summary>
    public bool EnterTerm(long term)
    {
        if (term < Term)
            return false;
        Term = term;
        return true;
    }

    /// <summary>Moves cluster time forward (never back) and ends what is due.</summary>
    public void Advance(Moment stamp)
    {
        Now = Moment.Later(Now, stamp);
        EndDue();
    }

    /// <summary>Applies one command for a session.</summary>
    public Reply Apply<TCommand>(in TCommand command, SessionId by)
        where TCommand : struct, ICommand
    {
        Index = CommandIndex = new(Index.Value + 1);
        _commandIndexTaken = false;
        var reply = command.Apply(this, by);
        _commandIndexTaken = true;
        return reply;
    }

    private void EndDue()
    {
        for (var ended = 0; ended < MaxExpiriesPerAdvance && Expiry.TryPeekDue(Now, out var due); ended++)
        {
            switch (due)
            {
                case FirstEnd:
                    RemoveEntry(due.Sheet.Entries.FirstToEnd, EventKind.KeyExpired, SessionId.None);
                    break;
                case HeldLock held:
                    FreeLock(held);
                    break;
                case LockWaiter waiter:
                    EndWait(waiter);
                    break;
                default:
                    Expiry.Schedule(due, Moment.Never);
                    DropIfAbandoned(due.Sheet);
                    break;
            }
        }
    }

    private LogIndex TakeIndex()
    {
        if (!_commandIndexTaken)
        {
            _commandIndexTaken = true;
            return CommandIndex;
        }
        return Index = new(Index.Value + 1);
    }
}

/// <summary>A run of a node that takes part.</summary>
public readonly record struct JoinedNode(NodeRun Run, string Name);
