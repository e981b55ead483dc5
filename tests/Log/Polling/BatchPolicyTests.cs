using AdvoCache.Log;

namespace AdvoCache.Tests.Log.Polling;

public sealed class BatchPolicyTests
{
    [PolicyFact]
    public void A_thread_has_it_until_it_is_disposed()
    {
        using (BatchPolicy.Take())
            Assert.Equal(ScheduledThread.Batch, ScheduledThread.OwnPolicy);
        Assert.Equal(ScheduledThread.Ordinary, ScheduledThread.OwnPolicy);
    }

    /// <summary>As with <c>chrt --batch</c>.</summary>
    [PolicyFact]
    public void A_policy_that_the_thread_had_before_stays()
    {
        using var operators = BatchPolicy.Take();
        BatchPolicy.Take().Dispose();
        Assert.Equal(ScheduledThread.Batch, ScheduledThread.OwnPolicy);
    }
}
