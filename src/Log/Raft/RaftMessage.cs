using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace AdvoCache.Log;

/// <summary>What a node asks of another. The order of the answers is that of the requests, so nothing names them.</summary>
internal enum RaftRequest : byte
{
    /// <summary>Would you vote for me? Asked before a term is begun for it.</summary>
    PreVote = 1,
    Vote = 2,

    /// <summary>Take these entries, if any, and know what is committed.</summary>
    Append = 3,

    /// <summary>The same, and no answer is wanted.</summary>
    Tell = 4,

    /// <summary>Take my snapshot; it is fetched over a node link.</summary>
    InstallSnapshot = 5,

    /// <summary>Will you lead when I leave? Asked by a leader that stops, of one member after the other.</summary>
    TakeOver = 6,
}

/// <summary>
/// A request as it is sent: kind:1 term:8 index:8 indexTerm:8 committed:8, and then entries as term:8 length:4 payload, little-endian.
/// </summary>
/// <param name="Kind">What is asked.</param>
/// <param name="Term">The sender's.</param>
/// <param name="Index">Of the entry before those sent; of the sender's last one if it asks for a vote; of the snapshot.</param>
/// <param name="IndexTerm">That entry's term.</param>
/// <param name="Committed">The last entry that the sender knows to be committed, at the latest when the receiver has accepted this message and synced its log.</param>
internal readonly record struct RaftMessage(RaftRequest Kind, long Term, long Index, long IndexTerm, long Committed)
{
    /// <summary>Instead of a term. The first leader of all, alone in its cluster, has 0.</summary>
    internal const long NoTerm = -1;

    internal const int HeaderBytes = 1 + 8 + 8 + 8 + 8;
    internal const int EntryHeaderBytes = 8 + 4;
    private const int CommittedAt = HeaderBytes - 8;

    /// <summary>Begins a frame in an empty buffer.</summary>
    internal void Begin(ArrayBufferWriter<byte> frame)
    {
        var bytes = frame.GetSpan(RaftConnection.LengthBytes + HeaderBytes)[RaftConnection.LengthBytes..];
        bytes[0] = (byte)Kind;
        BinaryPrimitives.WriteInt64LittleEndian(bytes[1..], Term);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[9..], Index);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[17..], IndexTerm);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[CommittedAt..], Committed);
        frame.Advance(RaftConnection.LengthBytes + HeaderBytes);
    }

    internal static void Add(ArrayBufferWriter<byte> frame, long term, ReadOnlySpan<byte> payload)
    {
        var bytes = frame.GetSpan(EntryHeaderBytes + payload.Length);
        BinaryPrimitives.WriteInt64LittleEndian(bytes, term);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[8..], payload.Length);
        payload.CopyTo(bytes[EntryHeaderBytes..]);
        frame.Advance(EntryHeaderBytes + payload.Length);
    }

    /// <summary>Changes <see cref="Committed"/> in a frame that is begun.</summary>
    internal static void SetCommitted(ArrayBufferWriter<byte> frame, long committed)
        => BinaryPrimitives.WriteInt64LittleEndian(Written(frame)[(RaftConnection.LengthBytes + CommittedAt)..], committed);

    /// <summary>Completes the frame.</summary>
    internal static ReadOnlySpan<byte> End(ArrayBufferWriter<byte> frame)
    {
        var bytes = Written(frame);
        BinaryPrimitives.WriteInt32LittleEndian(bytes, bytes.Length - RaftConnection.LengthBytes);
        return bytes;
    }

    /// <exception cref="InvalidDataException">It is none.</exception>
    internal static RaftMessage Read(ReadOnlySpan<byte> frame)
        => frame.Length < HeaderBytes
            ? throw new InvalidDataException("A message of another node breaks off.")
            : new(
                (RaftRequest)frame[0],
                BinaryPrimitives.ReadInt64LittleEndian(frame[1..]),
                BinaryPrimitives.ReadInt64LittleEndian(frame[9..]),
                BinaryPrimitives.ReadInt64LittleEndian(frame[17..]),
                BinaryPrimitives.ReadInt64LittleEndian(frame[CommittedAt..]));

    /// <summary>Takes the first entry off those that follow a message's header; false if there is none.</summary>
    /// <exception cref="InvalidDataException">It breaks off.</exception>
    internal static bool TryTakeEntry(ref ReadOnlySpan<byte> entries, out long term, out ReadOnlySpan<byte> payload)
    {
        term = 0;
        payload = default;
        if (entries.IsEmpty)
            return false;
        var length = entries.Length < EntryHeaderBytes ? -1 : BinaryPrimitives.ReadInt32LittleEndian(entries[8..]);
        if (length < 0 || length > entries.Length - EntryHeaderBytes)
            throw new InvalidDataException("A message of another node breaks off.");
        term = BinaryPrimitives.ReadInt64LittleEndian(entries);
        payload = entries.Slice(EntryHeaderBytes, length);
        entries = entries[(EntryHeaderBytes + length)..];
        return true;
    }

    private static Span<byte> Written(ArrayBufferWriter<byte> frame) => MemoryMarshal.AsMemory(frame.WrittenMemory).Span;
}

/// <summary>What came of a request.</summary>
internal enum RaftOutcome : byte
{
    /// <summary>The vote is not given; the term is over; or the log differs.</summary>
    Refused,

    /// <summary>The vote is given, or the entries are on the medium.</summary>
    Accepted,

    /// <summary>The entries belong here, but cannot be taken at this moment.</summary>
    NotNow,

    /// <summary>No answer yet: a large message is arriving, or the medium or the applier is slow.</summary>
    Wait,
}

/// <summary>An answer: outcome:1 term:8 index:8.</summary>
/// <param name="Outcome">Of the request.</param>
/// <param name="Term">The answering node's.</param>
/// <param name="Index">Up to which the answering node has what the leader has; if it did not accept, its last entry. While it has the leader wait: the entry that is being synced or applied, or 0.</param>
internal readonly record struct RaftAnswer(RaftOutcome Outcome, long Term, long Index)
{
    internal const int Bytes = RaftConnection.LengthBytes + 1 + 8 + 8;

    internal bool IsAccepted => Outcome is RaftOutcome.Accepted;

    internal void Write(Span<byte> frame)
    {
        BinaryPrimitives.WriteInt32LittleEndian(frame, Bytes - RaftConnection.LengthBytes);
        frame[4] = (byte)Outcome;
        BinaryPrimitives.WriteInt64LittleEndian(frame[5..], Term);
        BinaryPrimitives.WriteInt64LittleEndian(frame[13..], Index);
    }

    /// <exception cref="InvalidDataException">It is none.</exception>
    internal static RaftAnswer Read(ReadOnlySpan<byte> frame)
        => frame.Length != Bytes - RaftConnection.LengthBytes
            ? throw new InvalidDataException("An answer of another node breaks off.")
            : new((RaftOutcome)frame[0], BinaryPrimitives.ReadInt64LittleEndian(frame[1..]), BinaryPrimitives.ReadInt64LittleEndian(frame[9..]));
}
