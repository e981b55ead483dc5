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
        var folder = Path.Combine(dataDirectory, DurableLog.Folder, DurableLog.EntriesFolder);
        var file = Assert.Single(Directory.GetFiles(folder, "*" + Segment.Suffix));
        var bytes = File.ReadAllBytes(file);
        var found = bytes.AsSpan().LastIndexOf(Encoding.UTF8.GetBytes(text));
        Assert.True(found > 0);
        var (start, end) = (0, Segment.HeaderBytes);
        while (end <= found && Record.TryReadUnchecked(bytes.AsSpan(end), salt: default, out var record))
            (start, end) = (end, end + record.Bytes);
        File.WriteAllBytes(file, bytes[..(keep ? end : start)]);
        File.Delete(Path.Combine(folder, CommitMark.FileName));
    }
}
