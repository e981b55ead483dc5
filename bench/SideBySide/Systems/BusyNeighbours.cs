namespace AdvoCache.Bench.Systems;

/// <summary>For each processor a process that computes without end, as other tenants of a machine do.</summary>
internal sealed class BusyNeighbours(string scratch) : IDisposable
{
    private readonly ServerProcess[] _processes =
        [.. Enumerable.Range(0, Environment.ProcessorCount).Select(number => new ServerProcess($"neighbour{number}", "sh", ["-c", "while :; do :; done"], scratch))];

    public void Dispose()
    {
        foreach (var process in _processes)
            process.Dispose();
    }
}
