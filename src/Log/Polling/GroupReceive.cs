namespace AdvoCache.Log;

/// <summary>
/// Fills the small reads that wait on a loop's ready sockets in one system call, before their streams are told that they are ready (docs/adr/0117). It only ever tries: a read
/// that it has not filled asks the system itself. Invariant: every read that it borrows is given back by <see cref="Fill"/>. For the loop's thread.
/// </summary>
internal sealed class GroupReceive : IDisposable
{
    /// <summary>A group takes two system calls, and each read in it costs the kernel more than one alone.</summary>
    internal const int MinReads = 4;
    internal const int MaxReads = AioContext.MaxTransfers;

    private readonly AioContext.Transfer[] _reads = new AioContext.Transfer[MaxReads];

    /// <summary>Not before it is needed: a process that has one closes its sockets later when it is killed.</summary>
    private readonly Lazy<AioContext?> _context = new(AioContext.TryCreate, LazyThreadSafetyMode.None);
    private int _count;
    private int _eligible;

    /// <summary>Takes the stream's read into the group, if one waits. <see cref="MaxReads"/> times at most.</summary>
    internal void Add(LoopStream stream)
    {
        if (!stream.TryBorrowRead(out var room))
            return;
        var read = _reads[_count++] = new(stream, room);
        _eligible += read.IsEligible ? 1 : 0;
    }

    /// <summary>A read that was cancelled or closed meanwhile goes on within this call; one that is filled succeeds even so.</summary>
    internal void Fill()
    {
        var reads = _reads.AsSpan(0, _count);
        var context = _eligible >= MinReads ? _context.Value : null;
        context?.Read(reads);
        for (var number = 0; number < reads.Length; number++)
            reads[number].Stream!.GiveBackRead(context is null ? [] : context.Buffer(number)[..reads[number].Done]);
        reads.Clear();
        _count = _eligible = 0;
    }

    public void Dispose()
    {
        if (_context.IsValueCreated)
            _context.Value?.Dispose();
    }
}
