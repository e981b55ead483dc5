using System.Text;
using AdvoCache.Client.Wire;

namespace AdvoCache.Tests.Client.Wire;

public sealed class RequestWriterTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(300)]
    [InlineData(30_000)]
    public void A_set_has_its_value_in_place_and_nothing_of_the_requests_before(int keyLength)
    {
        var key = new string('k', keyLength);
        Assert.Throws<ArgumentOutOfRangeException>(() => RequestWriter.Set("other", "1"u8, new() { TimeToLive = Timeout.InfiniteTimeSpan }));
        RequestWriter.Get("other");

        var request = RequestWriter.Set(key, "[1,2]"u8, new() { IfVersion = 7 });

        Assert.Equal($$"""{"action":"set","key":"{{key}}","value":[1,2],"if_version":7}""", Encoding.UTF8.GetString(request));
    }
}
