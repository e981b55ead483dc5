using System.Text;
using AdvoCache.Host.Connections;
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
}
