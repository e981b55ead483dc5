using AdvoCache.Log;
using AdvoCache.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace AdvoCache.Tests.Log.Applying;

public sealed class VolumeGuardTests
{
    private const long Entry = 1000;
    private const long JustEnough = VolumeGuard.ReserveBytes + (2 * Entry);

    private readonly FakeTimeProvider _time = new();
    private readonly VolumeGuard _guard;
    private long _free = JustEnough;
    private bool _takesFiles = true;

    public VolumeGuardTests() => _guard = new(() => _free, () => _takesFiles, _time, Quiet.Logger);

    [Fact]
    public async Task With_room_nobody_waits()
    {
        await _guard.WaitForRoomAsync(Entry, default);
        _guard.ThrowIfFull(Entry);
        Assert.False(_guard.IsFull);
    }

    [Fact]
    public void Below_the_reserve_the_volume_counts_as_full()
    {
        _free = JustEnough - 1;
        Assert.Throws<IOException>(() => _guard.ThrowIfFull(Entry));
        Assert.True(_guard.IsFull);
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(JustEnough, false)]
    public void A_volume_that_refuses_files_lacks_room_only_if_little_is_free(long free, bool lacksRoom)
    {
        (_free, _takesFiles) = (free, false);
        _guard.Refused(new IOException());
        _guard.LookAgain();
        Assert.Equal((true, lacksRoom), (_guard.IsFull, _guard.LacksRoom));
    }

    [Fact]
    public void A_large_entry_needs_more_room_than_the_reserve()
    {
        const long Large = 7 * 1024 * 1024;
        _free = Large;
        _guard.ThrowIfFull(Entry);
        Assert.Throws<IOException>(() => _guard.ThrowIfFull(Large));
    }

    [Fact]
    public void With_ample_room_what_is_written_between_two_looks_is_counted()
    {
        const long Ample = 600L * 1024 * 1024;
        const long Large = 100L * 1024 * 1024;
        _free = Ample;
        _guard.ThrowIfFull(Large);
        _free = 0;
        _guard.ThrowIfFull(0);
        Assert.Throws<IOException>(() => _guard.ThrowIfFull(Large));
    }

    [Theory]
    [InlineData(JustEnough)]
    [InlineData(JustEnough * 1000)]
    public void A_volume_that_refuses_a_file_counts_as_full_until_it_takes_one(long free)
    {
        _free = free;
        _guard.ThrowIfFull(Entry);
        _takesFiles = false;
        _guard.Refused(new IOException("No space left on device"));
        Assert.True(_guard.IsFull);
        Assert.Throws<IOException>(() => _guard.ThrowIfFull(Entry));

        _takesFiles = true;
        _guard.LookAgain();
        Assert.False(_guard.IsFull);
        _guard.ThrowIfFull(Entry);
    }

    [Fact]
    public void A_volume_that_others_fill_up_is_noticed_also_when_there_is_nothing_to_write()
    {
        _guard.LookAgain();
        Assert.False(_guard.IsFull);
        _free = 0;
        _guard.LookAgain();
        Assert.True(_guard.IsFull);
    }

    [Fact]
    public void A_volume_that_fills_up_is_noticed()
    {
        _guard.ThrowIfFull(Entry);
        _free = 0;
        Assert.Throws<IOException>(() => _guard.ThrowIfFull(Entry));
    }

    [Fact]
    public void A_directory_that_has_gone_is_not_called_full()
    {
        using var folder = new ScratchFolder();
        var lines = new LineLog();
        var guard = new VolumeGuard(folder.Child("gone"), TimeProvider.System, lines);
        Assert.Throws<IOException>(() => guard.ThrowIfFull(Entry));
        guard.LookAgain();
        Assert.True(guard.IsFull);
        Assert.Equal([155], lines.Ids);
    }

    [Fact]
    public async Task Who_waits_goes_on_by_himself_when_there_is_room_again()
    {
        _free = 0;
        var waiting = _guard.WaitForRoomAsync(Entry, default).AsTask();
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.False(waiting.IsCompleted);
        _free = JustEnough;
        await Eventually.Until("the wait is over", () =>
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            return waiting.IsCompletedSuccessfully;
        });
        Assert.False(_guard.IsFull);
    }

    [Fact]
    public async Task Waiting_ends_with_the_leadership()
    {
        _free = 0;
        using var leadership = new CancellationTokenSource();
        var waiting = _guard.WaitForRoomAsync(Entry, leadership.Token).AsTask();
        await leadership.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
    }

    [Fact]
    public void A_directorys_volume_is_asked_for_its_free_space()
        => new VolumeGuard(Path.GetTempPath(), TimeProvider.System, Quiet.Logger).ThrowIfFull(Entry);
}
