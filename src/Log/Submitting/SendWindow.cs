namespace AdvoCache.Log;

/// <summary>
/// The parcels that were sent to the leader and have not come back through the log, whether or not somebody still waits for them: the leader holds them all the same (docs/adr/0078).
/// Guarded by its owner's lock.
/// </summary>
internal sealed class SendWindow
{
    /// <summary>What the log brings back in one round trip, and a message more. The rest is better off here than at the leader, where nothing overtakes it (docs/adr/0102).</summary>
    internal const int UsualBytes = (RaftSession.MaxInFlight + 1) * RaftSession.MaxMessageBytes;

    /// <summary>So many large parcels may take more, up to <see cref="MaxBytes"/>.</summary>
    internal const int MinParcels = 2 * Proposer.MaxEntriesInFlight;
    internal const int MaxBytes = 4 * 1024 * 1024;

    private Queue<(long Number, ulong LastRequest, int Bytes)> _sent = new();
    private long _bytes;

    /// <summary>Otherwise one more may be sent, however large.</summary>
    internal bool IsFull => _bytes >= (_sent.Count < MinParcels ? MaxBytes : UsualBytes);

    internal void Add(Parcel parcel)
    {
        _sent.Enqueue((parcel.Number, parcel.LastRequest, parcel.Bytes));
        _bytes += parcel.Bytes;
    }

    /// <summary>Forgets those that end with this request or before. True: it was full, and is no longer.</summary>
    internal bool SlideTo(ulong request)
    {
        var wasFull = IsFull;
        while (_sent.TryPeek(out var first) && first.LastRequest <= request)
            _bytes -= _sent.Dequeue().Bytes;
        return wasFull && !IsFull;
    }

    /// <summary>Forgets those behind the parcel of this number; 0: all.</summary>
    internal void CutAfter(long number)
    {
        _sent = new(_sent.Where(sent => sent.Number <= number));
        _bytes = _sent.Sum(static sent => (long)sent.Bytes);
    }
}
