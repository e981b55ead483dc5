using System.Buffers;
using AdvoCache.Core;

namespace AdvoCache.Log;

/// <summary>What a node answers when another one asks what it is. <paramref name="Cluster"/> is none if it has heard of none.</summary>
internal sealed record Standing(StandingKind Kind, bool IsLeader, long Term, long LastEntry, ClusterId Cluster, MemberTable Table)
{
    /// <summary>Whether its table is of that cluster and later than that version. One that has not replayed its log yet names no cluster, and its table may be another's.</summary>
    internal bool HasNewerTable(ClusterId cluster, LogIndex version) => Cluster != ClusterId.None && Cluster == cluster && Table.Version > version;

    internal ReadOnlyMemory<byte> Encode()
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new ByteWriter(output);
        writer.Byte((byte)LinkMessage.Standing);
        writer.Byte((byte)Kind);
        writer.Bool(IsLeader);
        writer.Signed(Term);
        writer.Signed(LastEntry);
        writer.Fixed64(Cluster.Value);
        writer.Signed(Table.Version.Value);
        writer.Bytes(Table.Encode().Span);
        return output.WrittenMemory;
    }

    internal static Standing? Decode(ReadOnlyMemory<byte> message)
    {
        var reader = new ByteReader(message);
        if ((LinkMessage)reader.Byte() != LinkMessage.Standing)
            return null;
        var (kind, isLeader, term, lastEntry, cluster) = ((StandingKind)reader.Byte(), reader.Bool(), reader.Signed(), reader.Signed(), new ClusterId(reader.Fixed64()));
        return MemberTable.Decode(new(reader.Signed()), reader.Bytes()) is { } table && !reader.Failed ? new(kind, isLeader, term, lastEntry, cluster, table) : null;
    }
}

internal enum StandingKind : byte
{
    /// <summary>It has no log and takes no part in Raft.</summary>
    Empty = 1,

    /// <summary>It helps to found a cluster: its log is empty and it has heard of no election.</summary>
    Founding = 2,

    /// <summary>It has a log.</summary>
    Member = 3,
}
