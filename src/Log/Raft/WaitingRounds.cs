namespace AdvoCache.Log;

/// <summary>
/// The rounds that one member is to confirm by its answer to a message that is not sent yet. Any message takes them along; one is sent for them alone at once, unless rounds follow
/// each other within a pause and others have been asked who make a majority: then this member is the reserve, and is asked once in a pause (docs/adr/0131).
/// Invariant: a round waits for the end of a pause only while the reader is sure to look again. Under the session's gate.
/// </summary>
/// <param name="time">Measures the pauses.</param>
/// <param name="pause">Between two questions to a reserve; and how long the reader sleeps at most while it watches.</param>
internal sealed class WaitingRounds(TimeProvider time, TimeSpan pause)
{
    private readonly List<ReadRound> _rounds = [];
    private long _addedAt;
    private long _askedAt;
    private bool _isReserve;
    private bool _isWatched;

    internal IReadOnlyList<ReadRound> All => _rounds;

    private bool Pauses => time.GetElapsedTime(_askedAt) < pause;

    private bool AnyIsOpen => _rounds.Exists(static round => !round.Done.IsCompleted);

    internal void Add(ReadRound round)
    {
        // A member whose disk hangs is sent no further message, while others confirm one round after the other.
        _rounds.RemoveAll(static round => round.Done.IsCompleted);
        var now = time.GetTimestamp();
        _isReserve = round.IsExpected && time.GetElapsedTime(_addedAt, now) < pause && (_isReserve || _rounds.Count == 0);
        _addedAt = now;
        _rounds.Add(round);
    }

    /// <summary>Whether they are worth a message of their own now.</summary>
    internal bool AreDue() => AnyIsOpen && !(_isReserve && _isWatched && Pauses);

    /// <summary>For a message that is being sent, or for a member that will be sent none.</summary>
    internal ReadRound[] Take()
    {
        if (!AnyIsOpen)
            return [];
        ReadRound[] taken = [.. _rounds];
        _rounds.Clear();
        _askedAt = time.GetTimestamp();
        return taken;
    }

    /// <summary>For the reader, before it sleeps. True: it is to look again after a pause at the latest.</summary>
    internal bool Watch() => _isWatched = _isReserve && (AnyIsOpen || Pauses);
}
