using System.Globalization;
using System.Text;
using AdvoCache.Bench.Works;

namespace AdvoCache.Bench.Report;

/// <summary>The rounds that had a <see cref="Stall"/>, which medians hide.</summary>
internal static class StallsTable
{
    internal static string Of(IEnumerable<Sample> samples)
    {
        var text = new StringBuilder("### Stalls\n\n| work | system | slowest, ms | hiccup, ms | stolen | TCP timeouts | major faults | lines logged |\n|---|---|---|---|---|---|---|---|\n");
        var empty = text.Length;
        foreach (var sample in samples)
        {
            if (sample.Stall is { } stall)
                text.Append(CultureInfo.InvariantCulture, $"| {sample.Work} | {sample.Target} | {stall.Slowest:F0} | {stall.Hiccup:F0} | {sample.StolenShare:P0} | {stall.Counted.TcpTimeouts} | {stall.Counted.MajorFaults} | {stall.Printed.Count} |\n");
        }
        return text.Length == empty ? "" : text.ToString();
    }

    /// <summary>The lines that were logged in those rounds. They name the machine's folders, and are not for the tables that are kept.</summary>
    internal static string LogsOf(IEnumerable<Sample> samples)
        => string.Concat(samples.SelectMany(static sample => (sample.Stall?.Printed ?? []).Select(line => $"{sample.Work}, {sample.Target}, {line}\n")));
}
