using System.Threading.Tasks.Sources;
using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Reading;

public sealed class ReadGroupTests
{
    /// <summary>A barrier that closes answers those under way, whose confirmation may still come.</summary>
    [Fact]
    public async Task The_first_answer_stands()
    {
        var group = new ReadGroup();
        var read = group.JoinAsync(isShort: false);

        group.Answer(passed: false);
        group.Answer(passed: true);

        Assert.False(await read);
    }

    [Fact]
    public async Task A_read_that_begins_to_wait_just_after_the_answer_goes_on()
    {
        var group = new ReadGroup();
        var wentOn = new TaskCompletionSource();
        group.Answer(passed: true);

        ((IValueTaskSource<bool>)group).OnCompleted(_ => wentOn.SetResult(), state: null, token: 0, ValueTaskSourceOnCompletedFlags.None);

        await wentOn.Task.WaitAsync(Eventually.DefaultTimeout);
    }
}
