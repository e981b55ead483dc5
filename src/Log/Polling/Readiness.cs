namespace AdvoCache.Log;

/// <summary>What a socket is ready for, or watched for: the bits of epoll(7).</summary>
[Flags]
internal enum Readiness
{
    None = 0,
    Readable = 0x1,

    /// <summary>TCP's out-of-band byte, before which a read stops although more is there.</summary>
    Urgent = 0x2,
    Writable = 0x4,

    /// <summary>An error, or the end of one direction or of both.</summary>
    Ended = 0x8 | 0x10 | 0x2000,

    /// <summary>To be told once when it becomes ready, instead of as long as it is.</summary>
    EdgeTriggered = int.MinValue,
}
