namespace AdvoCache.Log;

/// <summary>Why a call of Linux has failed: errno(3).</summary>
internal static class Errno
{
    /// <summary>EINTR: a signal came first.</summary>
    internal const int Interrupted = 4;

    /// <summary>EAGAIN: it would have had to wait.</summary>
    internal const int TryAgain = 11;

    /// <summary>EINVAL.</summary>
    internal const int Invalid = 22;

    /// <summary>ENOSPC.</summary>
    internal const int NoSpace = 28;

    /// <summary>EOPNOTSUPP.</summary>
    internal const int NotSupported = 95;

    /// <summary>EDQUOT.</summary>
    internal const int QuotaExceeded = 122;
}
