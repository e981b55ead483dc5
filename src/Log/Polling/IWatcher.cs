namespace AdvoCache.Log;

/// <summary>Who has an <see cref="EventLoop"/> watch a socket. Called on the loop's thread, so it neither waits nor throws.</summary>
internal interface IWatcher
{
    /// <summary>A hint, no promise: it may have been meant for a socket that had the same descriptor before.</summary>
    void Ready(Readiness readiness);
}
