using System.Collections.Concurrent;
using AdvoCache.Log;

namespace AdvoCache.Tests.Log;

/// <summary>Each test holds the lock on one thread, so none awaits. They run alone, as the pool is the whole process's.</summary>
[Collection(nameof(FairLockTests))]
[CollectionDefinition(nameof(FairLockTests), DisableParallelization = true)]
public sealed class FairLockTests
{
    private static readonly TimeSpan Never = TimeSpan.FromSeconds(20);

    private readonly FairLock _lock = new();

    /// <summary>Several times: an unfair lock too lets a waiter in now and then.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Who_leaves_does_not_get_back_in_before_who_has_waited_long(bool triesFirst)
    {
        for (var time = 0; time < 20; time++)
        {
            var wasIn = false;
            _lock.Enter();
            var waiter = Waiting(() => wasIn = true);

            _lock.Exit();
            if (!(triesFirst && _lock.TryEnter()))
                _lock.Enter();

            Assert.True(wasIn);
            _lock.Exit();
            Assert.True(waiter.Join(Never));
        }
    }

    /// <summary>The last comes when the first has just left the queue, and the second has yet to wake.</summary>
    [Fact]
    public void Who_has_to_wait_gets_ahead_of_nobody_who_waits()
    {
        for (var time = 0; time < 50; time++)
        {
            var (order, last, isComing) = (new ConcurrentQueue<int>(), Thread.CurrentThread, false);
            _lock.Enter();
            var first = Waiting(() =>
            {
                order.Enqueue(1);
                SpinWait.SpinUntil(() => Volatile.Read(ref isComing) && IsBlocked(last), Never);
            });
            var second = Entering(() => order.Enqueue(2));
            Assert.True(SpinWait.SpinUntil(() => IsBlocked(second), Never));

            _lock.Exit();
            while (order.IsEmpty)
                Assert.True(first.IsAlive);
            Volatile.Write(ref isComing, true);
            using (_lock.EnterScope())
                order.Enqueue(3);

            Assert.True(first.Join(Never) && second.Join(Never));
            Assert.Equal([1, 2, 3], order);
        }
    }

    [Fact]
    public void The_holder_enters_again_while_another_waits()
    {
        Thread waiter;
        using (_lock.EnterScope())
        {
            waiter = Waiting(static () => { });
            Assert.True(_lock.TryEnter());
            _lock.Exit();
            _lock.EnterScope().Dispose();
        }
        Assert.True(waiter.Join(Never));
        Assert.True(_lock.TryEnter());
    }

    [Fact]
    public void One_thread_at_a_time_is_in_it()
    {
        const int Times = 2_000;
        var count = 0;
        var threads = Enumerable.Range(0, 4).Select(_ => Started(() =>
        {
            for (var time = 0; time < Times; time++)
            {
                using (_lock.EnterScope())
                {
                    var before = count;
                    Thread.SpinWait(20);
                    count = before + 1;
                }
            }
        })).ToList();

        Assert.All(threads, static thread => Assert.True(thread.Join(Never)));
        Assert.Equal(threads.Count * Times, count);
    }

    [Fact]
    public void The_pool_has_other_threads_for_as_long_as_its_own_are_held_up()
    {
        const int HeldUp = 3;
        var usual = PoolThreads();
        using (_lock.EnterScope())
        {
            for (var i = 0; i < HeldUp; i++)
                ThreadPool.QueueUserWorkItem(_ => _lock.EnterScope().Dispose());
            Assert.True(SpinWait.SpinUntil(() => PoolThreads() == usual + HeldUp, Never));
        }
        Assert.True(SpinWait.SpinUntil(() => PoolThreads() == usual, Never));

        static int PoolThreads()
        {
            ThreadPool.GetMinThreads(out var workers, out _);
            return workers;
        }
    }

    /// <summary>A thread that has waited long for the lock, which the caller holds.</summary>
    private Thread Waiting(Action inside)
    {
        var waiter = Entering(inside);
        Assert.True(SpinWait.SpinUntil(() => _lock.IsOverdue, Never));
        return waiter;
    }

    private Thread Entering(Action inside) => Started(() =>
    {
        using (_lock.EnterScope())
            inside();
    });

    private static bool IsBlocked(Thread thread) => thread.ThreadState.HasFlag(ThreadState.WaitSleepJoin);

    private static Thread Started(ThreadStart run)
    {
        var thread = new Thread(run) { IsBackground = true };
        thread.Start();
        return thread;
    }
}
