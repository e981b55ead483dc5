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

    [Theory]
    [InlineData(CacheNode.FewGets + 1, false, CacheNode.FewGets + 1)]
    [InlineData(CacheNode.FewGets + 1, true, null)]
    [InlineData(CacheNode.FewGets, true, CacheNode.FewGets)]
    public void A_pipeline_is_taken_to_be_as_long_as_the_last(int gets, bool lastWasLong, int? told)
    {
        var batch = new ReadBatch { LastWasLong = lastWasLong };
        batch.Clear();
        for (var get = 0; get < gets; get++)
            batch.Add(RequestAction.Get, new());
        Assert.Equal(told, batch.Gets);

        batch.Add(RequestAction.Dump, new());
        Assert.Null(batch.Gets);
    }
}
