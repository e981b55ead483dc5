using System.Globalization;

namespace AdvoCache.Bench.Load;

/// <summary>What the kernel counts for the whole machine, of the things that make a process wait long while the processors go on.</summary>
/// <param name="TcpTimeouts">Retransmission timeouts and window probes. Either comes after 200 ms or more.</param>
/// <param name="MajorFaults">Pages that had to be read from a disk, such as code that the kernel had dropped.</param>
internal readonly record struct KernelCounters(long TcpTimeouts, long MajorFaults)
{
    internal static KernelCounters Read()
    {
        // One line has the names, the next their numbers.
        var tcp = FieldsOf("/proc/net/netstat", "TcpExt:");
        long Tcp(string name) => long.Parse(tcp[1][Array.IndexOf(tcp[0], name)], CultureInfo.InvariantCulture);
        return new(Tcp("TCPTimeouts") + Tcp("TCPWinProbe"), long.Parse(FieldsOf("/proc/vmstat", "pgmajfault")[0][1], CultureInfo.InvariantCulture));
    }

    internal KernelCounters Since(KernelCounters earlier) => new(TcpTimeouts - earlier.TcpTimeouts, MajorFaults - earlier.MajorFaults);

    private static string[][] FieldsOf(string path, string name) => [.. File.ReadLines(path).Select(static line => line.Split(' ')).Where(fields => fields[0] == name)];
}
