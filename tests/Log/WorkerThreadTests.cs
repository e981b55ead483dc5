using System.Collections.Concurrent;
using AdvoCache.Log;

namespace AdvoCache.Tests.Log;

/// <summary>No wake is lost, wherever the thread is in its life.</summary>
public sealed class WorkerThreadTests
{
    private static readonly TimeSpan Never = TimeSpan.FromSeconds(20);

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
        using var threads = new BlockingCollection<Thread>();
        var worker = new WorkerThread("test", () => threads.Add(Thread.CurrentThread)) { IdleLimit = TimeSpan.Zero };

        for (var wake = 0; wake < 2; wake++)
        {
            worker.Wake();
            Assert.True(threads.TryTake(out var thread, Never));
            Assert.True(thread.Join(Never));
        }
        Assert.Empty(threads);
    }

    /// <summary>Wakes come at all distances from each other, so that some meet a thread that is about to end. A later wake would make up for a lost one, so they come in pairs.</summary>
    [Fact]
    public void A_wake_that_meets_the_end_of_the_thread_is_not_lost()
    {
        var done = 0;
        var worker = new WorkerThread("test", () => Interlocked.Increment(ref done)) { IdleLimit = TimeSpan.Zero };

        for (var pair = 0; pair < 1_000; pair++)
        {
            worker.Wake();
            for (var look = 0; look < 200_000 && Volatile.Read(ref done) == 2 * pair; look++)
            {
                // Without a pause, or the thread would be gone by the next look.
            }
            Thread.SpinWait(pair % 8);
            worker.Wake();
            Assert.True(SpinWait.SpinUntil(() => Volatile.Read(ref done) == (2 * pair) + 2, Never));
        }
    }
}
