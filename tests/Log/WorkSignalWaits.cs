using AdvoCache.Log;

namespace AdvoCache.Tests.Log;

internal static class WorkSignalWaits
{
    /// <summary>Begins the wait, for a test that looks at it later. Completes on the thread that ends it.</summary>
    internal static async Task AsTask(this WorkSignal.Wait wait) => await wait;
}
