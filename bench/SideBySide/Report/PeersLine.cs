using System.ComponentModel;
using System.Diagnostics;
using System.Text.RegularExpressions;

namespace AdvoCache.Bench.Report;

/// <summary>The peers that are installed, with their versions.</summary>
internal static partial class PeersLine
{
    private static readonly string[] Programs = ["redis-server", "etcd", "/usr/sbin/nats-server"];

    internal static string Read() => string.Join(", ", Programs.Select(Describe).OfType<string>().DefaultIfEmpty("none"));

    private static string? Describe(string program)
    {
        try
        {
            using var process = Process.Start(new ProcessStartInfo(program, "--version") { RedirectStandardOutput = true })!;
            var said = NameAndVersion().Match(process.StandardOutput.ReadToEnd());
            return $"{said.Groups["name"]} {said.Groups["version"]}";
        }
        catch (Win32Exception)
        {
            return null;
        }
    }

    [GeneratedRegex(@"^(?<name>[\w-]+)\D*(?<version>[\d.]+)")]
    private static partial Regex NameAndVersion();
}
