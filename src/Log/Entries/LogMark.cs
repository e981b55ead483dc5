using System.Globalization;

namespace AdvoCache.Log;

/// <summary>
/// Shows that the log in a data directory is the one that this node had: the same number stands beside it and among its files. A log that has gone, because its
/// volume is not mounted or somebody deleted it, would else count as one with nothing in it, and the node would vote as if it had forgotten nothing.
/// </summary>
internal static class LogMark
{
    internal const string FileName = "log-id";

    /// <exception cref="DamagedLogException">The log has gone, or is another.</exception>
    internal static void ThrowIfGone(string dataDirectory)
    {
        if (Read(Beside(dataDirectory)) is { } expected && Read(Within(dataDirectory)) != expected)
            throw DamagedLogException.Gone(dataDirectory);
    }

    /// <summary>To be called when the log has been opened. A crash may leave the mark within alone.</summary>
    internal static void Leave(string dataDirectory)
    {
        var (beside, within) = (Beside(dataDirectory), Within(dataDirectory));
        var (known, found) = (Read(beside), Read(within));
        var mark = known ?? found ?? DrawnId.Next().ToString("x16", CultureInfo.InvariantCulture);
        if (found != mark)
            Write(within, mark);
        if (known != mark)
            Write(beside, mark);
    }

    /// <summary>The log is to be deleted.</summary>
    internal static void Remove(string dataDirectory) => File.Delete(Beside(dataDirectory));

    private static string Beside(string dataDirectory) => Path.Combine(dataDirectory, FileName);

    private static string Within(string dataDirectory) => Path.Combine(dataDirectory, DurableLog.Folder, DurableLog.EntriesFolder, FileName);

    private static string? Read(string path) => File.Exists(path) ? File.ReadAllText(path) : null;

    private static void Write(string path, string mark)
    {
        Medium.Write(path, mark);
        Medium.SyncDirectory(Path.GetDirectoryName(path)!);
    }
}
