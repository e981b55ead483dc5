using System.Runtime.InteropServices;

namespace AdvoCache.Log;

/// <summary>The medium of the data directory did not take what was written to a file. The message is for the operator.</summary>
/// <param name="error">The system's number of the error (errno).</param>
public sealed class SyncFailedException(int error)
    : IOException($"A file could not be synced: {Marshal.GetPInvokeErrorMessage(error)}.", error);
