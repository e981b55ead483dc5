using AdvoCache.Log;
using AdvoCache.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace AdvoCache.Tests.Log;

public sealed class SupervisorTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_loop_that_throws_is_named_in_the_log_and_runs_again_after_a_pause_until_the_stop(bool isCancelled)
    {
        var (time, log, starts) = (new FakeTimeProvider(), new LineLog(), 0);
        using var stopping = new CancellationTokenSource();

        var running = new Supervisor(time, log, stopping.Token).RunAsync(BeatAsync);
        Assert.Equal(1, starts);
        time.Advance(Supervisor.RestartAfter);
        await Eventually.Until("it runs again", () => Volatile.Read(ref starts) == 2);
        await stopping.CancelAsync();
        await running;

        Assert.Single(log.Ids);
        Assert.Contains(nameof(BeatAsync), log.Text, StringComparison.Ordinal);

        Task BeatAsync(CancellationToken token)
            => Interlocked.Increment(ref starts) > 1 ? Task.Delay(Timeout.Infinite, token) : throw (isCancelled ? new OperationCanceledException() : new InvalidOperationException());
    }
}
