using Microsoft.Extensions.Logging;

namespace AdvoCache.Log;

/// <summary>
/// Watches the free space of the log's volume, which others may fill. An entry is written only if it fits beside the reserve, so that snapshots and votes find room;
/// otherwise this node acknowledges nothing, and goes on by itself when there is room again.
/// </summary>
internal sealed class VolumeGuard(Func<long> freeBytes, Func<bool> canWrite, TimeProvider time, ILogger logger)
{
    /// <summary>Kept free beside what is to be written: term and vote, the table of members, entries being appended at the same time.</summary>
    internal const long ReserveBytes = 4L * 1024 * 1024;

    /// <summary>With that much room left, entries are counted instead of asking the system before each.</summary>
    private const long AmpleBytes = 512L * 1024 * 1024;
    private static readonly TimeSpan CheckEvery = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RetryEvery = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private long _checkedAt = long.MinValue;
    private long _roomLeft;
    private long _refusedBytes;
    private bool _refuses;
    private volatile bool _full;
    private volatile bool _lacksRoom;

    internal VolumeGuard(string directory, TimeProvider time, ILogger logger)
        : this(FreeBytesOf(new(directory)), () => CanWriteTo(Path.Combine(directory, DurableLog.Folder, DurableLog.EntriesFolder)), time, logger)
    {
    }

    /// <summary>Whether the volume was found too full to write to, or refuses what is written.</summary>
    internal bool IsFull => _full;

    /// <summary>Whether it is known to have too few bytes free: deleting files would help.</summary>
    internal bool LacksRoom => _lacksRoom;

    /// <summary>The free bytes as of the last look; 0 before the first.</summary>
    internal long RoomLeft => Volatile.Read(ref _roomLeft);

    /// <summary>
    /// The system refused a file or what belongs into it, though there seemed to be room: there are no inodes, a quota is used up, the file system has become read-only. Until a file can be
    /// written again, that is the same as no room.
    /// </summary>
    internal void Refused(Exception why)
    {
        lock (_gate)
        {
            if (_refuses)
                return;
            _refuses = _full = true;
        }
        logger.VolumeRefuses(why.Message);
    }

    /// <summary>Looks whether there is room, for what was refused last if something was; for a node that is given nothing to write.</summary>
    internal void LookAgain() => HasRoom(_full ? Volatile.Read(ref _refusedBytes) : 0);

    /// <summary>Returns when there is room for an entry.</summary>
    internal async ValueTask WaitForRoomAsync(long entryBytes, CancellationToken token)
    {
        while (!HasRoom(entryBytes))
            await Task.Delay(RetryEvery, time, token);
    }

    internal void ThrowIfFull(long entryBytes)
    {
        if (!HasRoom(entryBytes))
            throw new IOException("The volume of the log is full.");
    }

    private static Func<long> FreeBytesOf(DriveInfo volume) => () => volume.AvailableFreeSpace;

    private static bool CanWriteTo(string directory)
    {
        var path = Path.Combine(directory, "probe");
        try
        {
            File.WriteAllBytes(path, new byte[4096]);
            File.Delete(path);
            return true;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private long? FreeBytes()
    {
        try
        {
            return freeBytes();
        }
        catch (IOException gone)
        {
            // What cannot be asked cannot be relied on either. Somebody removed the directory or took its volume away, and would look in vain for what fills it.
            if (!_full)
                Refused(gone);
            return null;
        }
    }

    private bool HasRoom(long entryBytes)
    {
        lock (_gate)
        {
            _roomLeft -= entryBytes;
            var now = time.GetTimestamp();
            if (!_refuses && _roomLeft > AmpleBytes && _checkedAt != long.MinValue && time.GetElapsedTime(_checkedAt, now) < CheckEvery)
                return true;
            _checkedAt = now;
            var free = FreeBytes();
            _roomLeft = free ?? 0;
            _lacksRoom = free < ReserveBytes + (2 * entryBytes);
            _refuses = _refuses && !canWrite();
            var full = _refuses || _lacksRoom || free is null;
            if (full)
                _refusedBytes = entryBytes;
            if (full != _full)
            {
                _full = full;
                if (full)
                    logger.VolumeFull(_roomLeft, ReserveBytes + (2 * entryBytes));
                else
                    logger.VolumeHasRoom();
            }
            return !full;
        }
    }
}
