using System.Buffers;
using System.Text;
using AdvoCache.Core;

namespace AdvoCache.Log;

/// <summary>What a node answers when another one asks what it is.</summary>
internal sealed record Standing(StandingKind Kind, bool IsLeader, long Term, long LastEntry)
{
    /// <summary>None: it has heard of none.</summary>
    internal ClusterId Cluster { get; init; }

    /// <summary>Of its table of members.</summary>
    internal LogIndex MembersVersion { get; init; }

    /// <summary>The <see cref="MemberTable.Names"/> of that.</summary>
    internal string MemberNames { get; init; } = "";

    /// <summary>The incarnation of who asks that counts by that table; null: it is no member.</summary>
    internal ulong? Incarnation { get; init; }

    internal ReadOnlyMemory<byte> Encode()
    {
        var output = new ArrayBufferWriter<byte>(32);
        var writer = new ByteWriter(output);
        writer.Byte((byte)LinkMessage.Standing);
        writer.Byte((byte)Kind);
        writer.Bool(IsLeader);
        writer.Signed(Term);
        writer.Signed(LastEntry);
        writer.Fixed64(Cluster.Value);
        writer.Signed(MembersVersion.Value);
        writer.Bytes(Encoding.UTF8.GetBytes(MemberNames));
        writer.Bool(Incarnation is not null);
        writer.Fixed64(Incarnation ?? 0);
        return output.WrittenMemory;
    }

    internal static Standing? Decode(ReadOnlyMemory<byte> message)
    {
        var reader = new ByteReader(message);
        if ((LinkMessage)reader.Byte() != LinkMessage.Standing)
            return null;
        var standing = new Standing((StandingKind)reader.Byte(), reader.Bool(), reader.Signed(), reader.Signed())
        {
            Cluster = new(reader.Fixed64()),
            MembersVersion = new(reader.Signed()),
            MemberNames = Encoding.UTF8.GetString(reader.Bytes().Span),
        };
        var isMember = reader.Bool();
        var incarnation = reader.Fixed64();
        return reader.Failed ? null : standing with { Incarnation = isMember ? incarnation : null };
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
