using AdvoCache.Core;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace AdvoCache.Log;

/// <summary>
/// A snapshot on disk as the Raft log knows it. To a follower that is too far behind, Raft sends only what it is: the follower gets the
/// state itself over a node link (<see cref="StateTransfer"/>).
/// </summary>
internal sealed class SnapshotFile(string path, long index, long term, long length) : ISnapshot
{
    internal string Path { get; } = path;

    public long Index { get; } = index;

    public long Term { get; } = term;

    /// <summary>Of the file.</summary>
    internal long FileBytes { get; } = length;

    /// <summary>Of what Raft sends.</summary>
    public long? Length => SnapshotFormat.HeaderBytes;

    bool IDataTransferObject.IsReusable => true;

    internal FileStream Open() => new(Path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0, useAsync: false);

    /// <summary>Reads all of the file; answers what is wrong with it, or null.</summary>
    internal string? FindDamage()
    {
        try
        {
            using var file = new BufferedStream(Open());
            if (file.Length != FileBytes)
                return $"it has {file.Length} bytes instead of {FileBytes}";
            return SnapshotFormat.HasValidChecksums(file) ? null : "a checksum is wrong";
        }
        catch (Exception unread) when (unread is IOException or UnauthorizedAccessException)
        {
            return unread.Message;
        }
    }

    public ValueTask WriteToAsync<TWriter>(TWriter writer, CancellationToken token)
        where TWriter : IAsyncBinaryWriter
        => writer.Invoke(SnapshotFormat.Header(Index, Term), token);
}

/// <summary>A state with the Raft entry that it reaches up to.</summary>
internal sealed record LoadedSnapshot(SheetStore Store, long Entry, long Term);
