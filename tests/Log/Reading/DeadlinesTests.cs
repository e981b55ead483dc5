using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Reading;

/// <summary>By the system's clock: with another the runtime uses no source again.</summary>
public sealed class DeadlinesTests
{
    private readonly Deadlines _distant = new(TimeSpan.FromHours(1), TimeProvider.System);

    [Fact]
    public async Task A_deadline_comes_also_after_one_that_did_not()
    {
        var deadlines = new Deadlines(TimeSpan.FromMilliseconds(50), TimeProvider.System);
        deadlines.Begin(CancellationToken.None).Dispose();

        using var deadline = deadlines.Begin(CancellationToken.None);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.Delay(Eventually.DefaultTimeout, deadline.Token));
    }

    [Fact]
    public void One_that_was_cancelled_is_not_used_again()
    {
        using (var cancelled = _distant.Begin(new(canceled: true)))
            Assert.True(cancelled.Token.IsCancellationRequested);

        using var next = _distant.Begin(CancellationToken.None);

        Assert.False(next.Token.IsCancellationRequested);
    }

    [Fact]
    public async Task One_that_was_not_serves_one_other_and_no_longer_hears_its_former_user()
    {
        using var former = new CancellationTokenSource();
        CancellationToken token;
        using (var first = _distant.Begin(former.Token))
            token = first.Token;

        using var second = _distant.Begin(CancellationToken.None);
        using var third = _distant.Begin(CancellationToken.None);
        await former.CancelAsync();

        Assert.Equal((true, false, false), (second.Token == token, third.Token == token, token.IsCancellationRequested));
    }
}
