using AdvoCache.Core;
using AdvoCache.Log;
using AdvoCache.Tests.Core;
using Microsoft.Extensions.Time.Testing;

namespace AdvoCache.Tests.Log.Submitting;

/// <summary>A queue whose leader has four parcels, which fill the window, and has committed none. Their time is over, and eight more wait.</summary>
public sealed class SendWindowTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly FakeTimeProvider _time = new();
    private readonly SubmissionQueue _queue;
    private readonly Waiter _waiting = new();
    private readonly List<ulong> _sent = [];

    public SendWindowTests()
    {
        _queue = new(_time, Timeout);
        Submit(4, new());
        Assert.Equal(4, Send());
        TimeOut();
        Submit(8, _waiting);
    }

    [Fact]
    public void What_waits_behind_a_full_window_is_known_not_to_have_happened()
    {
        Assert.Equal(0, Send());
        TimeOut();
        Assert.Equal(Enumerable.Repeat("no", 8), _waiting.Heard);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void What_comes_through_the_log_makes_room_though_nobody_waits_for_it(int applied)
    {
        Assert.Equal(0, Send());
        Assert.Null(_queue.Settle(_sent[applied - 1]));
        Assert.Equal(applied, Send());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(4)]
    public void On_a_new_link_only_that_counts_which_the_leader_has(int received)
    {
        Assert.Equal(0, Send());
        _queue.TakeBack(received);
        Assert.Equal(4 - received, Send());
    }

    /// <summary>What the snapshot has will not come through the log.</summary>
    [Fact]
    public void A_snapshot_empties_the_window()
    {
        Assert.Equal(0, Send());
        _queue.FailSent();
        Assert.Equal(4, Send());
    }

    [Theory]
    [InlineData(64, 20)]
    [InlineData(256, 8)]
    public void Smaller_parcels_have_a_smaller_window(int kibibytes, int sent)
    {
        TimeOut();
        _queue.TakeBack(0);
        Submit(sent + 2, new(), kibibytes * 1024);
        Assert.Equal(sent, Send());
        _queue.Settle(_sent[^sent]);
        Assert.Equal(1, Send());
    }

    private void Submit(int parcels, Waiter waiter, int bytes = SendWindow.MaxBytes / 4)
    {
        for (var i = 0; i < parcels; i++)
            Assert.True(_queue.TrySubmit(new Set("k".Utf8(), new byte[bytes], 0), new(7), SessionId.None, waiter));
    }

    private void TimeOut()
    {
        _time.Advance(Timeout);
        _queue.FailOverdue();
    }

    /// <summary>As a link does, which looks only when it is woken; answers how many parcels.</summary>
    private int Send()
    {
        if (_queue.Work.WaitAsync(CancellationToken.None) is not { IsCompleted: true } woken)
            return 0;
        woken.GetResult();
        var before = _sent.Count;
        while (_queue.TakeUnsent() is { } parcel)
            _sent.Add(parcel.LastRequest);
        return _sent.Count - before;
    }
}
