using System.Globalization;

namespace AdvoCache.Tests.Log.Polling;

/// <summary>The processors that a thread may have, as Linux tells them in proc_pid_status(5).</summary>
internal static class Affinity
{
    internal static HashSet<int> OfProcess => Of("/proc/self");

    internal static HashSet<int> Own => Of(ScheduledThread.OwnFolder);

    /// <param name="folder">The thread's, under /proc.</param>
    internal static HashSet<int> Of(string folder)
    {
        var list = File.ReadLines(Path.Combine(folder, "status")).First(static line => line.StartsWith("Cpus_allowed_list:", StringComparison.Ordinal)).Split(':')[1];
        var ranges = list.Split(',').Select(static range => Array.ConvertAll(range.Split('-'), static number => int.Parse(number, CultureInfo.InvariantCulture)));
        return [.. ranges.SelectMany(static ends => Enumerable.Range(ends[0], ends[^1] - ends[0] + 1))];
    }
}
