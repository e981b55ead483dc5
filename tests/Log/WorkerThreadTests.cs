using System.Collections.Concurrent;
using AdvoCache.Log;

namespace AdvoCache.Tests.Log;

public sealed class WorkerThreadTests : IDisposable
{
    private static readonly TimeSpan Never = TimeSpan.FromSeconds(20);

    /// <summary>A thread for each time that the work began.</summary>
    private readonly BlockingCollection<Thread> _begun = [];
    private readonly SemaphoreSlim _mayEnd = new(0);
    private readonly WorkerThread _worker;

    public WorkerThreadTests() => _worker = new("test", () =>
    {
        _begun.Add(Thread.CurrentThread);
        _mayEnd.Wait(Never);
    });

    public void Dispose()
    {
        _begun.Dispose();
        _mayEnd.Dispose();
    }

    [Fact]
    public void Each_wake_during_the_work_has_it_done_again_by_the_same_thread()
    {
        _worker.Wake();
        var thread = NextToBegin();
        _worker.Wake();
        _worker.Wake();
        _mayEnd.Release(3);

        Assert.Equal([thread, thread], [NextToBegin(), NextToBegin()]);
        Assert.False(thread.IsThreadPoolThread);
        _worker.Stop();
        Assert.True(thread.Join(Never));
        Assert.Empty(_begun);
    }

    [Fact]
    public void A_stop_lets_the_work_under_way_end_and_none_begin()
    {
        _worker.Wake();
        var thread = NextToBegin();
        _worker.Wake();
        _worker.Stop();
        _worker.Wake();
        _mayEnd.Release();

        Assert.True(thread.Join(Never));
        Assert.Empty(_begun);
    }

    private Thread NextToBegin()
    {
        Assert.True(_begun.TryTake(out var thread, Never));
        return thread;
    }
}
