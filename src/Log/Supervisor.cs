using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace AdvoCache.Log;

/// <summary>Keeps a node's background loops running until it stops.</summary>
public sealed class Supervisor(TimeProvider time, ILogger logger, CancellationToken stopping)
{
    internal static readonly TimeSpan RestartAfter = TimeSpan.FromMilliseconds(100);

    /// <summary>Starts the loop again whenever it ends: at once if it returned, with an error in the log and after 100 ms if it threw. Completes at the stop, and never fails.</summary>
    public async Task RunAsync(Func<CancellationToken, Task> loop, [CallerArgumentExpression(nameof(loop))] string name = "")
    {
        while (!stopping.IsCancellationRequested)
        {
            try
            {
                await loop(stopping);
            }
            catch (OperationCanceledException) when (stopping.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure)
            {
                logger.Unexpected(failure, name);
                await Task.Delay(RestartAfter, time, CancellationToken.None);
            }
        }
    }
}
