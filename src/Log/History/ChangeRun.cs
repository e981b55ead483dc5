namespace AdvoCache.Log;

/// <summary>Changes of one sheet in a row, back to the end of the run before.</summary>
/// <param name="Newest">The slot of its last change.</param>
/// <param name="Bytes">Of its changes as messages, also those that are forgotten.</param>
internal readonly record struct ChangeRun(int Newest, long Bytes)
{
    internal const int FullBytes = 64 * 1024;

    /// <summary>The next change begins another run.</summary>
    internal bool IsFull => Bytes >= FullBytes;
}
