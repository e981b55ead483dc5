using System.Text;
using AdvoCache.Log;
using Record = AdvoCache.Log.Record;

namespace AdvoCache.Tests.Cluster.Membership;

/// <summary>Makes a stopped node's log what it was at a moment too short to kill it in.</summary>
internal static class StoppedLog
{
    /// <summary>Ends a log of one file behind the last entry that has the text, or before it. What tells that this was committed goes.</summary>
    internal static void CutAtLast(string dataDirectory, string text, bool keep)
    {
        var file = FileOf(dataDirectory);
        var bytes = File.ReadAllBytes(file);
        var found = bytes.AsSpan().LastIndexOf(Encoding.UTF8.GetBytes(text));
        Assert.True(found > 0);
        var (start, end) = (0, Segment.HeaderBytes);
        while (end <= found && Record.TryReadUnchecked(bytes.AsSpan(end), salt: default, out var record))
            (start, end) = (end, end + record.Bytes);
        File.WriteAllBytes(file, bytes[..(keep ? end : start)]);
        File.Delete(Path.Combine(FolderOf(dataDirectory), CommitMark.FileName));
    }

    /// <summary>How often a log of one file has the text. For this its node may run.</summary>
    internal static int Count(string dataDirectory, string text) => File.ReadAllBytes(FileOf(dataDirectory)).AsSpan().Count(Encoding.UTF8.GetBytes(text));

    private static string FolderOf(string dataDirectory) => Path.Combine(dataDirectory, DurableLog.Folder, DurableLog.EntriesFolder);

    private static string FileOf(string dataDirectory) => Assert.Single(Directory.GetFiles(FolderOf(dataDirectory), "*" + Segment.Suffix));
}
