using System.Buffers;
using System.Collections.Concurrent;

namespace AdvoCache.Host.Connections;

/// <summary>
/// The threads on which outboxes are written: a few that go from one to the next, rather than one for each, since waking a thread costs more
/// than most writes. What is queued meanwhile leaves in the same write.
/// </summary>
internal sealed class OutboxWriters : IThreadPoolWorkItem
{
    /// <summary>An outbox that has written so much lets the others go before its next write.</summary>
    internal const int TurnBytes = 256 * 1024;

    /// <summary>The others have requests to read and entries to apply.</summary>
    private static readonly int MaxThreads = Math.Max(1, Environment.ProcessorCount / 2);

    /// <summary>Outboxes, and the next turns of those that have had one.</summary>
    private readonly ConcurrentQueue<object> _due = new();
    private int _threads;

    internal PartBuffers Parts { get; } = new();

    /// <summary>For each <see cref="CopyBuffer"/>. It keeps 16 MiB at most; the shared pool keeps too few for a burst.</summary>
    internal ArrayPool<byte> Blocks { get; init; } = ArrayPool<byte>.Create(CopyBuffer.BlockBytes, maxArraysPerBucket: 256);

    internal void Write(Outbox outbox)
    {
        _due.Enqueue(outbox);
        WakeAnother();
    }

    /// <summary>Is completed by a writer's thread, behind all outboxes that wait for one now.</summary>
    internal Task NextTurnAsync()
    {
        var turn = new TaskCompletionSource();
        _due.Enqueue(turn);
        WakeAnother();
        return turn.Task;
    }

    /// <summary>
    /// Takes the place of a thread, if there is one left. Whoever is about to flush many outboxes takes it for itself; <see cref="WriteHere"/> is to follow then.
    /// </summary>
    internal bool TryJoin()
    {
        var threads = Volatile.Read(ref _threads);
        return threads < MaxThreads && Interlocked.CompareExchange(ref _threads, threads + 1, threads) == threads;
    }

    /// <summary>Writes what waits by now, no more, and leaves.</summary>
    internal void WriteHere()
    {
        for (var waiting = _due.Count; waiting > 0 && _due.TryDequeue(out var next); waiting--)
            Serve(next);
        Interlocked.Decrement(ref _threads);
        if (!_due.IsEmpty)
            WakeAnother();
    }

    void IThreadPoolWorkItem.Execute()
    {
        do
        {
            while (_due.TryDequeue(out var next))
                Serve(next);
            Interlocked.Decrement(ref _threads);
            // Whoever queued before the decrement may have counted on this thread.
        }
        while (!_due.IsEmpty && TryJoin());
    }

    private static void Serve(object next)
    {
        if (next is Outbox outbox)
            outbox.Write();
        else
            ((TaskCompletionSource)next).SetResult();
    }

    private void WakeAnother()
    {
        if (TryJoin())
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }
}
