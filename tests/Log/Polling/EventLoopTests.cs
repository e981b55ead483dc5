using System.Diagnostics;
using System.Net.Sockets;
using AdvoCache.Log;
using AdvoCache.Tests.Log.Raft;
using AdvoCache.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace AdvoCache.Tests.Log.Polling;

public sealed class EventLoopTests : IDisposable
{
    private const int Pipeline = ReadGroup.FewGets + 1;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly FakeTimeProvider _watchdogsClock = new();
    private readonly EventLoops _loops;
    private readonly List<IDisposable> _opened = [];

    public EventLoopTests() => _loops = new(1, _watchdogsClock);

    public void Dispose()
    {
        _opened.ForEach(static opened => opened.Dispose());
        _loops.Dispose();
    }

    [LinuxFact]
    public async Task What_is_left_for_later_is_done_by_the_loop_outside_of_the_callers_locks()
    {
        var gate = new Lock();
        var done = new TaskCompletionSource<(bool OnLoop, bool Locked)>(TaskCreationOptions.RunContinuationsAsynchronously);
        await ServeAsync(() =>
        {
            lock (gate)
                EventLoop.Later(_ => done.SetResult((EventLoop.IsCurrent, gate.IsHeldByCurrentThread)), this);
        });
        Assert.Equal((true, false), await done.Task.WaitAsync(Patience));
    }

    [LinuxFact]
    public async Task Work_that_always_leaves_more_goes_on_without_sleep_and_keeps_no_client_waiting()
    {
        var often = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var times = 0;
        await ServeAsync(() => Again(this));
        await often.Task.WaitAsync(Patience);
        await ServeAsync(static () => { });

        void Again(object state)
        {
            if (++times == 1000)
                often.SetResult();
            EventLoop.Later(Again, state);
        }
    }

    /// <summary>Its own wish to keep off a processor is gone when it was moved.</summary>
    [ProcessorsFact]
    public async Task A_loop_under_load_that_does_not_run_is_moved_and_that_is_counted()
    {
        Assert.Equal(0, _loops.Moves);
        string? folder = null;
        var rounds = 0;
        await ServeAsync(() =>
        {
            PosixThread.Current().KeepOff(PosixThread.CurrentProcessor);
            folder = ScheduledThread.OwnFolder;
            EventLoop.Later(Again, this);
        });
        await Eventually.Until("the loop is moved", () => Affinity.Of(folder!).SetEquals(Affinity.OfProcess));
        Assert.NotEqual(0, _loops.Moves);

        void Again(object state)
        {
            // By the system's clock a loop on a busy machine is held up too often to be watched.
            _watchdogsClock.Advance(WatchdogPace.FeedEvery);
            if (++rounds % 1_000 == 0)
                Thread.Sleep(WatchdogPace.Limit * 5);
            EventLoop.Later(Again, state);
        }
    }

    [LinuxFact]
    public async Task Much_that_was_left_for_later_is_interrupted_for_the_sockets()
    {
        const int Left = 20;
        var (done, doneBeforeClient) = (0, 0);
        var allDone = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var client = Task.CompletedTask;
        await ServeAsync(() =>
        {
            client = ServeAsync(() => doneBeforeClient = done);
            for (var i = 0; i < Left; i++)
                EventLoop.Later(TakeLong, this);
        });
        await Task.WhenAll(client, allDone.Task).WaitAsync(Patience);
        Assert.InRange(doneBeforeClient, 0, Left - 1);

        void TakeLong(object state)
        {
            for (var watch = Stopwatch.StartNew(); watch.Elapsed < EventLoop.TurnsEvery;)
                Thread.Yield();
            if (++done == Left)
                allDone.SetResult();
        }
    }

    [LinuxFact]
    public async Task Only_who_is_followed_by_others_in_a_row_puts_something_off_and_that_is_done_once()
    {
        var (answers, times) = (new List<bool>(), 0);
        Ask(this);
        await ServeAsync(() =>
        {
            Ask(this);
            EventLoop.Later(AskTwice, this);
            EventLoop.Later(Ask, this);
        });
        await RowIsThroughAsync();
        Assert.Equal([false, false, true, true, false], answers);
        Assert.Equal(1, times);

        void AskTwice(object state)
        {
            Ask(state);
            Ask(state);
        }

        void Ask(object state) => answers.Add(EventLoops.TryPutOff(Work));

        void Work() => times++;
    }

    [LinuxFact]
    public async Task What_was_put_off_is_done_before_a_row_is_interrupted_for_the_sockets()
    {
        var happened = new List<string>();
        await ServeAsync(() =>
        {
            EventLoop.Later(TakeLong, this);
            EventLoop.Later(_ => happened.Add("the next"), this);
        });
        await RowIsThroughAsync();
        Assert.Equal(["what was put off", "the next"], happened);

        void TakeLong(object state)
        {
            _ = EventLoops.TryPutOff(() => happened.Add("what was put off"));
            for (var watch = Stopwatch.StartNew(); watch.Elapsed < EventLoop.TurnsEvery;)
                Thread.Yield();
        }
    }

    [LinuxFact]
    public async Task Who_takes_turns_does_not_wait_behind_more_clients_than_a_round_has()
    {
        var served = 0;
        var (near, far) = Connect();
        var taker = new Taker(near, () => served);
        _loops.ForRaft!.Watch(near, Readiness.Readable, taker); // there is one on Linux
        Task[] clients;
        using (await HeldLoop.HoldAsync(_loops))
        {
            clients = [.. Enumerable.Range(0, Epoll.MaxEvents + 50).Select(_ => ServeAsync(() => served++))];
            await far.SendAsync(new byte[1]);
        }
        await Task.WhenAll(clients);
        Assert.InRange(await taker.HeardAt.Task.WaitAsync(Patience), 0, Epoll.MaxEvents);
    }

    [LinuxFact]
    public async Task A_preferred_stream_does_not_wait_behind_more_clients_than_a_round_has()
    {
        var (served, heardAt) = (0, -1);
        Task[] all;
        using (await HeldLoop.HoldAsync(_loops))
        {
            all = [.. Enumerable.Range(0, Epoll.MaxEvents + 50).Select(_ => ServeAsync(() => served++)), ServeAsync(() => heardAt = served, isPreferred: true)];
        }
        await Task.WhenAll(all);
        Assert.InRange(heardAt, 0, Epoll.MaxEvents);
    }

    [LinuxFact]
    public async Task A_preferred_watcher_is_told_nothing_once_it_is_forgotten()
    {
        var loop = _loops.ForRaft!; // there is one on Linux
        var watcher = new Watcher();
        using (await HeldLoop.HoldAsync(_loops))
        {
            var descriptor = loop.Watch(Connect().Near, Readiness.Readable, watcher);
            loop.Prefer(descriptor, watcher);
            loop.Forget(descriptor, watcher);
            loop.Prefer(descriptor, watcher); // a link may close while it proves itself
            for (var i = 0; i < Epoll.MaxEvents; i++)
                _ = ServeAsync(static () => { });
        }
        await RowIsThroughAsync();
        Assert.False(watcher.WasTold);
    }

    [LinuxFact]
    public async Task A_signal_that_is_always_raised_keeps_no_client_waiting()
    {
        var signal = new WorkSignal();
        using var enough = new CancellationTokenSource(2 * Patience);
        var working = WorkAsync();
        await ServeAsync(() => signal.Raise());
        await ServeAsync(static () => { });
        await enough.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => working);

        async Task WorkAsync()
        {
            for (; ; signal.Raise())
                await signal.WaitAsync(enough.Token);
        }
    }

    [LinuxFact]
    public async Task Little_work_stays_on_the_loop_and_large_work_leaves_it()
    {
        var signal = new WorkSignal();
        foreach (var isLarge in (bool[])[false, true])
        {
            var onLoop = GoesOnOnLoopAsync(signal.WaitAsync(CancellationToken.None));
            await ServeAsync(() => signal.Raise(isLarge ? GoOn.OnPool : GoOn.Here));
            Assert.Equal(!isLarge, await onLoop.WaitAsync(Patience));
        }
    }

    [LinuxFact]
    public async Task Large_work_that_came_during_a_hold_leaves_the_loop_and_the_little_work_after_it_stays()
    {
        var signal = new WorkSignal(holdMs: long.MaxValue);
        foreach (var where in (GoOn[])[GoOn.OnPool, GoOn.Here])
        {
            signal.Hold(until: 1);
            var onLoop = GoesOnOnLoopAsync(signal.WaitAsync(CancellationToken.None));
            signal.Raise(where);
            signal.Raise();
            await ServeAsync(() => signal.Release(1));
            Assert.Equal(where is GoOn.Here, await onLoop.WaitAsync(Patience));
        }
    }

    [LinuxFact]
    public async Task Large_work_that_came_before_the_wait_leaves_the_loop()
    {
        var signal = new WorkSignal();
        var onLoop = Task.FromResult(true);
        signal.Raise(GoOn.OnPool);
        await ServeAsync(() => onLoop = GoesOnOnLoopAsync(signal.WaitAsync(CancellationToken.None)));
        Assert.False(await onLoop.WaitAsync(Patience));
    }

    [LinuxFact]
    public async Task All_short_reads_go_on_on_the_loop_that_hears_their_confirmation_and_no_long_one()
    {
        var onLoop = await GoOnOnLoopAsync(new(last: null, TimeProvider.System), [null, ReadGroup.FewGets, 1]);
        Assert.Equal([false, true, true], onLoop);
    }

    [LinuxFact]
    public async Task Pipelines_of_gets_stay_on_the_loop_while_all_together_are_few()
    {
        foreach (var beyond in (int[])[0, 1])
        {
            int?[] reads = [Pipeline, ReadGroup.FewGets, ReadGroup.MaxGetsWithPipelines - Pipeline - ReadGroup.FewGets + beyond];
            var onLoop = await GoOnOnLoopAsync(new(last: null, TimeProvider.System), reads);
            Assert.Equal([beyond == 0, true, beyond == 0], onLoop);
        }
    }

    [LinuxFact]
    public async Task After_a_large_group_pipelines_leave_the_loop_for_a_while_however_many_small_ones_follow()
    {
        var time = new FakeTimeProvider();
        var group = new ReadGroup(last: null, time);
        await GoOnOnLoopAsync(group, [ReadGroup.MaxGetsWithPipelines + 1]);
        foreach (var (pause, isCalm) in ((TimeSpan, bool)[])[(TimeSpan.Zero, false), (ReadGroup.CalmAfter, false), (TimeSpan.FromTicks(1), true)])
        {
            time.Advance(pause);
            group = new(group, time);
            var onLoop = await GoOnOnLoopAsync(group, [Pipeline, 1]);
            Assert.Equal([isCalm, true], onLoop);
        }
    }

    /// <summary>Which of these reads go on on the loop, when they join a group there and it is confirmed there.</summary>
    private async Task<bool[]> GoOnOnLoopAsync(ReadGroup group, int?[] reads)
    {
        Task<bool>[] waiting = [];
        await ServeAsync(() => waiting = [.. reads.Select(gets => GoesOnOnLoopAsync(group.JoinAsync(gets)))]);
        await ServeAsync(() => group.Answer(passed: true));
        return await Task.WhenAll(waiting).WaitAsync(Patience);
    }

    private static async Task<bool> GoesOnOnLoopAsync(ValueTask<bool> awaited)
    {
        await awaited.ConfigureAwait(false);
        return EventLoop.IsCurrent;
    }

    /// <summary>Not by way of a task: the pool might complete that before it is awaited.</summary>
    private static async Task<bool> GoesOnOnLoopAsync(WorkSignal.Wait awaited)
    {
        await awaited;
        return EventLoop.IsCurrent;
    }

    /// <summary>Has the loop do something for a new client.</summary>
    private Task ServeAsync(Action then, bool isPreferred = false)
    {
        var (near, far) = Connect();
        var stream = _loops.StreamOf(near);
        if (isPreferred)
            EventLoops.Prefer(stream);
        var served = stream.AfterNextByte(then);
        far.Send([1]);
        return served.WaitAsync(Patience);
    }

    /// <summary>Completes when all that was left for later is done, and what that has put off.</summary>
    private async Task RowIsThroughAsync()
    {
        var through = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await ServeAsync(() => EventLoop.Later(_ => EventLoop.Later(_ => through.SetResult(), this), this));
        await through.Task.WaitAsync(Patience);
    }

    private (Socket Near, Socket Far) Connect()
    {
        var pair = ConnectedPair.Sockets();
        _opened.AddRange([pair.Near, pair.Far]);
        return pair;
    }

    private sealed class Watcher : IWatcher
    {
        internal bool WasTold { get; private set; }

        public void Ready(Readiness readiness) => WasTold = true;
    }

    private sealed class Taker(Socket socket, Func<int> now) : ITurnTaker
    {
        private bool _isReady;

        internal TaskCompletionSource<int> HeardAt { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Ready(Readiness readiness) => _isReady = true;

        public void TakeTurn(bool mayBeReady)
        {
            if ((_isReady || mayBeReady) && !HeardAt.Task.IsCompleted && SocketCalls.Receive(socket.SafeHandle, new byte[1]) == 1)
                HeardAt.SetResult(now());
        }

        public TimeSpan EndTurn() => TimeSpan.MaxValue;
    }
}
