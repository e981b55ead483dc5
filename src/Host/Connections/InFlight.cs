namespace AdvoCache.Host.Connections;

/// <summary>Counts a connection's writes that wait for the log with the gets among them, and lets its reading loop wait until there are few enough.</summary>
internal sealed class InFlight(WriteShare share)
{
    private readonly Lock _gate = new();
    private TaskCompletionSource? _waiter;
    private int _threshold;
    private int _count;

    internal bool IsEmpty => Volatile.Read(ref _count) == 0;

    internal void Enter(int requests = 1)
    {
        var count = Interlocked.Add(ref _count, requests);
        if (TakesPart(count) && !TakesPart(count - requests))
            share.Join();
    }

    internal void Exit(int requests = 1)
    {
        TaskCompletionSource? reached = null;
        lock (_gate)
        {
            var left = Interlocked.Add(ref _count, -requests);
            if (TakesPart(left + requests) && !TakesPart(left))
                share.Leave();
            if (left <= _threshold)
                (reached, _waiter) = (_waiter, null);
        }
        reached?.SetResult();
    }

    /// <summary><see cref="AtMostAsync"/> with the connection's share as it is now.</summary>
    internal ValueTask WithinShareAsync() => TakesPart(Volatile.Read(ref _count)) ? AtMostAsync(share.Writes) : ValueTask.CompletedTask;

    /// <summary>Completes when at most so many are on their way. One caller at a time.</summary>
    internal ValueTask AtMostAsync(int threshold)
    {
        if (Volatile.Read(ref _count) <= threshold)
            return ValueTask.CompletedTask;
        lock (_gate)
        {
            if (_count <= threshold)
                return ValueTask.CompletedTask;
            _threshold = threshold;
            _waiter = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return new(_waiter.Task);
        }
    }

    private static bool TakesPart(int count) => count > WriteShare.MinWrites;
}
