using System.Diagnostics;
using System.Globalization;
using AdvoCache.Tests.Support;

namespace AdvoCache.Bench.Load;

/// <summary>Processor time of processes, as the kernel counts it.</summary>
internal static class ProcessorTime
{
    /// <summary>User and system seconds of all of them.</summary>
    /// <exception cref="IOException">One has ended.</exception>
    internal static double Of(IEnumerable<int> processes)
        => processes.Sum(static process => ThreadStat.In($"/proc/{process}")?.ProcessorSeconds ?? throw new IOException($"Process {process} has ended."));

    internal static double OfThisProcess => Process.GetCurrentProcess().TotalProcessorTime.TotalSeconds;

    /// <summary>Steal time: seconds in which a processor of this virtual machine had work, and its host ran something else. The 8th figure of the first line.</summary>
    internal static double Stolen
        => long.Parse(File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries)[8], CultureInfo.InvariantCulture) / ThreadStat.TicksPerSecond;

    /// <summary>Resident megabytes.</summary>
    internal static double ResidentMegabytes(int process)
    {
        var line = File.ReadLines($"/proc/{process}/status").First(static line => line.StartsWith("VmRSS", StringComparison.Ordinal));
        return long.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture) / 1024.0;
    }
}
