using System.Buffers;
using System.Collections.Concurrent;

namespace AdvoCache.Host.Connections;

/// <summary>
/// The threads on which outboxes are written: a few that go from one to the next, rather than one for each, since waking a thread costs more
/// than most writes. What is queued meanwhile leaves in the same write.
/// The clients of crowded sheets stand in one line and all others in another, and the two are served in turn (docs/adr/0110).
/// </summary>
internal sealed class OutboxWriters : IThreadPoolWorkItem
{
    /// <summary>An outbox that has written so much lets the others go before its next write.</summary>
    internal const int TurnBytes = 256 * 1024;

    /// <summary>The others have requests to read and entries to apply.</summary>
    private static readonly int MaxThreads = Math.Max(1, Environment.ProcessorCount / 2);

    /// <summary>Outboxes, and the next turns of those that have had one.</summary>
    private readonly ConcurrentQueue<object> _ofCrowds = new();
    private readonly ConcurrentQueue<object> _others = new();
    private int _threads;

    internal PartBuffers Parts { get; } = new();

    /// <summary>For each <see cref="CopyBuffer"/>. It keeps 16 MiB at most; the shared pool keeps too few for a burst.</summary>
    internal ArrayPool<byte> Blocks { get; init; } = ArrayPool<byte>.Create(CopyBuffer.BlockBytes, maxArraysPerBucket: 256);

    private bool IsAnyDue => !_others.IsEmpty || !_ofCrowds.IsEmpty;

    internal void Write(Outbox outbox)
    {
        Line(outbox.IsInCrowd).Enqueue(outbox);
        WakeAnother();
    }

    /// <summary>Is completed by a writer's thread, behind all outboxes that stand in its line now.</summary>
    internal Task NextTurnAsync(Outbox outbox)
    {
        var turn = new TaskCompletionSource();
        Line(outbox.IsInCrowd).Enqueue(turn);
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

    /// <summary>Writes until those are served who stand in one of the lines by now, and leaves.</summary>
    internal void WriteHere(bool crowded)
    {
        for (var waiting = Line(crowded).Count; waiting > 0; waiting--)
            ServeBoth();
        Interlocked.Decrement(ref _threads);
        if (IsAnyDue)
            WakeAnother();
    }

    void IThreadPoolWorkItem.Execute()
    {
        do
        {
            while (IsAnyDue)
                ServeBoth();
            Interlocked.Decrement(ref _threads);
            // Whoever queued before the decrement may have counted on this thread.
        }
        while (IsAnyDue && TryJoin());
    }

    private ConcurrentQueue<object> Line(bool crowded) => crowded ? _ofCrowds : _others;

    private void ServeBoth()
    {
        Serve(_others);
        Serve(_ofCrowds);
    }

    private static void Serve(ConcurrentQueue<object> line)
    {
        if (!line.TryDequeue(out var next))
            return;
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
