using AdvoCache.Log;

namespace AdvoCache.Tests.Log.Snapshots;

public sealed class SnapshotDistanceTests
{
    private const long LeastBytes = 1_000;
    private const long Ample = long.MaxValue;

    [Theory]
    [InlineData(0, Ample, LeastBytes)]
    [InlineData(200, Ample, LeastBytes)]
    [InlineData(300, Ample, 1_200)]
    [InlineData(1_000, Ample, 4_000)]
    [InlineData(3_000, Ample, 4_000)]
    [InlineData(5_000, Ample, 5_000)]
    [InlineData(300, 0, LeastBytes)]
    [InlineData(3_000, 0, 3_000)]
    public void With_room_the_log_grows_to_four_times_the_state_or_the_setting_whichever_is_less(long stateBytes, long roomBytes, long dueAt)
    {
        var distance = new SnapshotDistance(LeastBytes) { RoomBytes = () => roomBytes };

        Assert.True(distance.Of(dueAt - 1, entries: 1, stateBytes) < 1);
        Assert.True(distance.Of(dueAt, entries: 1, stateBytes) >= 1);
    }

    /// <summary>All of the log may be new keys, so the next snapshot may be as large as the last and the log together.</summary>
    [Fact]
    public void A_log_that_is_longer_than_the_state_leaves_room_for_the_next_snapshot_twice()
    {
        const long StateBytes = LeastBytes;
        for (var volumeBytes = 3 * StateBytes; volumeBytes < 20 * StateBytes; volumeBytes += 333)
        {
            var logBytes = 0L;
            var distance = new SnapshotDistance(LeastBytes) { RoomBytes = () => volumeBytes - StateBytes - logBytes };
            while (distance.Of(logBytes + 1, entries: 1, StateBytes) < 1)
                logBytes++;

            // One byte of log takes three of the volume, and so does one of the state.
            Assert.InRange(logBytes + 1 - Math.Clamp((volumeBytes / 3) - StateBytes, StateBytes, 4 * StateBytes), 0, 1);
        }
    }
}
