using System.Text;
using AdvoCache.Host.Connections;
using AdvoCache.Log;
using AdvoCache.Wire;

namespace AdvoCache.Tests.Host.Connections;

public sealed class ReadBatchTests
{
    [Theory]
    [InlineData(100, ReadBatch.MaxReads)]
    [InlineData(40_000, 2)]
    [InlineData(100_000, 1)]
    public void Long_keys_fill_it_sooner(int keyBytes, int reads)
    {
        var request = new Request();
        request.Parse(Encoding.UTF8.GetBytes($$"""{"action":"get","key":"{{new string('k', keyBytes)}}"}"""));
        var batch = new ReadBatch();
        while (!batch.IsFull)
            batch.Add(RequestAction.Get, request);
        Assert.Equal(reads, batch.Count);
    }

    [Fact]
    public void It_tells_how_many_gets_it_has_unless_it_has_a_dump()
    {
        var batch = new ReadBatch();
        batch.Add(RequestAction.Get, new());
        batch.Add(RequestAction.Get, new());
        Assert.Equal(2, batch.Gets);

        batch.Add(RequestAction.Dump, new());
        Assert.Null(batch.Gets);
    }

    [Theory]
    [InlineData("linearizable", CacheNode.FewGets + 1, TaskCreationOptions.LongRunning, true)]
    [InlineData("linearizable", CacheNode.FewGets, TaskCreationOptions.LongRunning, false)]
    [InlineData("stale", CacheNode.FewGets + 1, TaskCreationOptions.LongRunning, false)]
    [InlineData("stale", 1, TaskCreationOptions.None, true)]
    public async Task Outside_of_the_pool_only_a_confirmed_pipeline_takes_a_whole_turn(string consistency, int gets, TaskCreationOptions thread, bool mayTakeIt)
    {
        var request = new Request();
        request.Parse(Encoding.UTF8.GetBytes($$"""{"action":"get","key":"k","consistency":"{{consistency}}"}"""));
        var batch = new ReadBatch();
        while (batch.Count < gets)
            batch.Add(RequestAction.Get, request);

        Assert.Equal(mayTakeIt, await Task.Factory.StartNew(() => batch.MayTakeWholeTurn, CancellationToken.None, thread, TaskScheduler.Default));
    }
}
