using System.Runtime.InteropServices;

namespace AdvoCache.Host;

/// <summary>
/// How many files and sockets this process may have open. It is usually begun with 1,024, and may raise that to what the machine allows it: the .NET runtime does so by itself,
/// a native program does not.
/// </summary>
internal static class OpenFiles
{
    private const int NumberOfFiles = 7; // RLIMIT_NOFILE

    internal static int Most => OperatingSystem.IsLinux() && GetLimit(NumberOfFiles, out var limit) == 0 ? int.CreateSaturating(limit.Soft) : int.MaxValue;

    internal static void AllowAll()
    {
        if (OperatingSystem.IsLinux() && GetLimit(NumberOfFiles, out var limit) == 0)
            _ = SetLimit(NumberOfFiles, limit with { Soft = limit.Hard }); // Refused, it stays as it was.
    }

    [DllImport("libc", EntryPoint = "getrlimit")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int GetLimit(int resource, out Limit limit);

    [DllImport("libc", EntryPoint = "setrlimit")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetLimit(int resource, in Limit limit);

    private readonly record struct Limit(nuint Soft, nuint Hard);
}
