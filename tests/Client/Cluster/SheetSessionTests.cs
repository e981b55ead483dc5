using AdvoCache.Client;
using AdvoCache.Client.Sessions;
using AdvoCache.Client.Wire;
using AdvoCache.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;

namespace AdvoCache.Tests.Client.Cluster;

public sealed class SheetSessionTests(SingleNodeFixture fixture) : ClientTest, IClassFixture<SingleNodeFixture>
{
    [Fact]
    public async Task Who_is_answered_finds_the_index_of_the_answer_also_while_the_receiver_stands_still()
    {
        var options = OptionsFor([fixture.Node], NewSheet());
        var requests = new RequestQueue(maxPending: 1, long.MaxValue, options.Time);
        using var metrics = new ClientMetrics(options.Sheet, static () => 0, static () => 0, static () => 0);
        var session = new SheetSession(options, new(), requests, metrics, NullLogger.Instance);
        using var closing = new CancellationTokenSource();
        var running = session.RunAsync(closing.Token);

        var write = new StallingWrite(session);
        requests.Add(write, Eventually.DefaultTimeout);
        var (answered, found) = await write.Indexes.Task.WaitAsync(Eventually.DefaultTimeout);
        await closing.CancelAsync();
        await running;

        Assert.Equal(answered, found);
    }

    /// <summary>Holds the receiver up until its caller has looked, or evidently cannot.</summary>
    private sealed class StallingWrite(SheetSession session) : PendingRequest(RequestWriter.SetNull("k", new()))
    {
        internal TaskCompletionSource<(long Answered, long Found)> Indexes { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal override void Answered(in ServerMessage reply)
        {
            var index = reply.Index;
            var caller = new Thread(() => Indexes.SetResult((index, session.Heard.Index)));
            caller.Start();
            caller.Join(TimeSpan.FromMilliseconds(100));
        }

        internal override void Failed(AdvoCacheException why) => Indexes.SetException(why);

        internal override void GiveUp()
        {
        }
    }
}
