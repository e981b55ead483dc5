using AdvoCache.Log;

namespace AdvoCache.Tests.Log;

/// <summary>No wake is lost, wherever the thread is in its life.</summary>
public sealed class WorkerThreadTests
{
    private static readonly TimeSpan Never = TimeSpan.FromSeconds(30);

    [Fact]
    public void A_wake_during_the_work_has_it_done_again_by_the_same_thread()
    {
        List<Thread> threads = [];
        using var done = new ManualResetEventSlim();
        WorkerThread worker = null!;
        worker = new("test", () =>
        {
            lock (threads)
            {
                threads.Add(Thread.CurrentThread);
                if (threads.Count < 3)
                    worker.Wake();
                else
                    done.Set();
            }
        });

        worker.Wake();

        Assert.True(done.Wait(Never));
        Assert.False(Assert.Single(threads.Distinct()).IsThreadPoolThread);
    }

    [Fact]
    public void An_idle_thread_ends_and_the_next_wake_has_another()
    {
        using var threads = new System.Collections.Concurrent.BlockingCollection<Thread>();
        var worker = new WorkerThread("test", () => threads.Add(Thread.CurrentThread)) { IdleLimit = TimeSpan.Zero };

        for (var wake = 0; wake < 2; wake++)
        {
            worker.Wake();
            Assert.True(threads.TryTake(out var thread, Never));
            Assert.True(thread.Join(Never));
        }
        Assert.Empty(threads);
    }

    /// <summary>Each wake comes just when the work before it is done, and the thread about to end.</summary>
    [Fact]
    public void A_wake_that_meets_the_end_of_the_thread_is_not_lost()
    {
        var done = 0;
        var worker = new WorkerThread("test", () => Interlocked.Increment(ref done)) { IdleLimit = TimeSpan.Zero };

        for (var wakes = 1; wakes <= 2_000; wakes++)
        {
            worker.Wake();
            Assert.True(SpinWait.SpinUntil(() => Volatile.Read(ref done) == wakes, Never));
        }
    }
}
