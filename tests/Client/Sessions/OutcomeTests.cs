using AdvoCache.Client.Sessions;

namespace AdvoCache.Tests.Client.Sessions;

public sealed class OutcomeTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>A request that was given up may still be answered, or fail with its connection.</summary>
    [Fact]
    public async Task The_first_word_counts()
    {
        var (answered, givenUp, late) = (new Outcome<int>(), new Outcome<int>(), new TimeoutException());

        answered.TrySetResult(1);
        answered.FailObserved(late);
        givenUp.FailObserved(late);
        givenUp.TrySetResult(1);

        Assert.Equal(1, await answered.Task.WaitAsync(Patience));
        Assert.Same(late, await Record.ExceptionAsync(() => givenUp.Task.WaitAsync(Patience)));
    }

    [Fact]
    public async Task A_caller_that_blocks_holds_up_neither_the_receiver_nor_the_next_caller()
    {
        var (first, second) = (new Outcome<int>(), new Outcome<int>());
        var blocking = first.Task.ContinueWith(_ => second.Task.Wait(Patience), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

        await Task.Run(() =>
        {
            first.TrySetResult(1);
            second.TrySetResult(2);
        });

        Assert.True(await blocking);
    }
}
