using System.Threading.Tasks.Sources;
using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Reading;

public sealed class ReadGroupTests
{
    /// <summary>A barrier that closes answers those under way, whose confirmation may still come.</summary>
    [Fact]
    public async Task The_first_answer_stands()
    {
        var group = new ReadGroup(last: null, TimeProvider.System);
        var read = group.JoinAsync(gets: null);

        group.Answer(passed: false);
        group.Answer(passed: true);

        Assert.False(await read);
    }

    /// <summary>The next may have its list by then. Tests beside this one may take it instead, hence the rounds.</summary>
    [Fact]
    public async Task A_second_answer_wakes_nobody_of_the_next_group()
    {
        for (var round = 0; round < 100; round++)
        {
            var first = new ReadGroup(last: null, TimeProvider.System);
            first.Answer(passed: false);
            var next = new ReadGroup(first, TimeProvider.System);
            var read = next.JoinAsync(gets: null).AsTask();

            first.Answer(passed: true);
            // In the same queue, so behind who was woken too soon.
            ThreadPool.QueueUserWorkItem(_ => next.Answer(passed: true));

            Assert.True(await read.WaitAsync(Eventually.DefaultTimeout));
        }
    }

    [Fact]
    public async Task A_read_that_begins_to_wait_just_after_the_answer_goes_on()
    {
        var group = new ReadGroup(last: null, TimeProvider.System);
        var wentOn = new TaskCompletionSource();
        group.Answer(passed: true);

        ((IValueTaskSource<bool>)group).OnCompleted(_ => wentOn.SetResult(), state: null, token: 0, ValueTaskSourceOnCompletedFlags.None);

        await wentOn.Task.WaitAsync(Eventually.DefaultTimeout);
    }

    /// <summary>Each read takes a millisecond until the heartbeat has run.</summary>
    [Fact]
    public async Task A_heartbeat_does_not_wait_for_a_whole_crowd()
    {
        const int Crowd = 20_000;
        var group = new ReadGroup(last: null, TimeProvider.System);
        var heartbeat = new TaskCompletionSource();
        var reads = Enumerable.Range(0, Crowd).Select(_ => GoesFirstAsync()).ToArray();

        group.Answer(passed: true);
        ThreadPool.QueueUserWorkItem(_ => heartbeat.SetResult());

        Assert.InRange((await Task.WhenAll(reads)).Count(static wentFirst => wentFirst), 0, Crowd / 2);

        async Task<bool> GoesFirstAsync() => await group.JoinAsync(gets: null) && !SpinWait.SpinUntil(() => heartbeat.Task.IsCompleted, 1);
    }
}
