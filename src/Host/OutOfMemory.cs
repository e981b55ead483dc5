using AdvoCache.Host.CommandLine;

namespace AdvoCache.Host;

/// <summary>
/// Ends the process where it runs out of memory, before any <c>catch</c> or <c>finally</c> runs. Any change may be left half made then, and what a leader
/// goes on to replicate of it would stop all nodes (docs/adr/0093).
/// </summary>
internal static class OutOfMemory
{
    /// <summary>The runtime has the same exception for all three.</summary>
    private static ReadOnlySpan<byte> Line => "This node cannot go on: it is out of memory, threads or epoll watches (docs/operating.md, \"Out of memory\")\n"u8;

    internal static void EndsTheProcess()
    {
        var error = Console.OpenStandardError();
        var ending = new Lock();
        AppDomain.CurrentDomain.FirstChanceException += (_, thrown) =>
        {
            if (thrown.Exception is not OutOfMemoryException || ending.IsHeldByCurrentThread)
                return;
            ending.Enter(); // for good: other threads that run out stay here
            try
            {
                error.Write(Line);
            }
            finally
            {
                Environment.Exit(ExitCode.CannotRun);
            }
        };
    }
}
