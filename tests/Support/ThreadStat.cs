using System.Globalization;

namespace AdvoCache.Tests.Support;

/// <summary>What Linux tells of a thread or a process: some fields of proc_pid_stat(5).</summary>
/// <param name="ProcessorSeconds">In user mode and in the kernel, to a hundredth; for a process, of all its threads.</param>
public sealed record ThreadStat(string Name, char State, double ProcessorSeconds, int Niceness, int Policy)
{
    /// <summary>The unit of the times under /proc.</summary>
    public const double TicksPerSecond = 100;

    /// <summary>Null: it has just ended.</summary>
    /// <param name="folder">Its own, under /proc.</param>
    public static ThreadStat? In(string folder)
    {
        string stat;
        try
        {
            stat = File.ReadAllText(Path.Combine(folder, "stat"));
        }
        catch (IOException)
        {
            return null;
        }
        // The name is in brackets and may have any character; the third field follows it.
        var endOfName = stat.LastIndexOf(')');
        var rest = stat[(endOfName + 2)..].Split(' ');
        return new(stat[(stat.IndexOf('(', StringComparison.Ordinal) + 1)..endOfName], rest[0][0], (Field(14) + Field(15)) / TicksPerSecond, Field(19), Field(41));

        int Field(int number) => int.Parse(rest[number - 3], CultureInfo.InvariantCulture);
    }

    /// <summary>Of all threads of a process, but for those that end meanwhile.</summary>
    public static ThreadStat[] AllOf(int processId) => [.. Directory.GetDirectories($"/proc/{processId}/task").Select(In).OfType<ThreadStat>()];
}
