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
    [InlineData(3, false)]
    [InlineData(5, true)]
    public void It_tells_of_its_gets_and_of_the_last_replies_unless_it_has_a_dump(int gets, bool lastWasLong)
    {
        var batch = new ReadBatch { LastWasLong = lastWasLong };
        batch.Clear();
        for (var get = 0; get < gets; get++)
            batch.Add(RequestAction.Get, new());
        Assert.Equal(new WaitingGets(gets, lastWasLong), batch.Gets);

        batch.Add(RequestAction.Dump, new());
        Assert.Null(batch.Gets);
    }
}
