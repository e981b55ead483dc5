using System.Buffers.Binary;
using DotNext.Net.Cluster;
using Microsoft.Win32.SafeHandles;

namespace AdvoCache.Log;

/// <summary>
/// This node's term and whom it voted for in it (Raft, figure 2). One change at a time, which Raft sees to. A change shows at once, so that the term before is over
/// even if the disk hangs. Invariant: when it completes it is on the medium, or its failure has been told (docs/adr/0092).
/// </summary>
/// <remarks>
/// file = form:1 member term:8 crc:4, little-endian; a member of zeros is no vote. It is written in place, which a full volume allows, and within one sector.
/// Earlier builds write no checksum, and as the form whether they have voted, 0 or 1.
/// </remarks>
internal sealed class TermFile : IDisposable
{
    internal const string FileName = "state";
    private const byte CheckedForm = 0xC6;
    private const int VoteAt = 1;
    private static readonly int TermAt = VoteAt + ClusterMemberId.Size;
    private static readonly int ChecksumAt = TermAt + sizeof(long);
    private static readonly int Bytes = ChecksumAt + sizeof(uint);

    private readonly SafeFileHandle _file;
    private readonly Action<Exception> _failed;
    private volatile State _state = new(Term: 0, Vote: null);

    /// <summary>Opens the file, or makes an empty one.</summary>
    /// <param name="directory">Of the log.</param>
    /// <param name="failed">Called when the medium refuses a change, before that throws: no entry may be taken any more.</param>
    /// <exception cref="DamagedLogException">Its checksum is wrong. The other nodes would take over whatever term it tells.</exception>
    internal TermFile(string directory, Action<Exception> failed)
    {
        _failed = failed;
        _file = File.OpenHandle(Path.Combine(directory, FileName), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.Read, FileOptions.WriteThrough);
        Span<byte> content = stackalloc byte[Bytes];
        content.Clear();
        var length = RandomAccess.Read(_file, content, fileOffset: 0);
        if (content[0] > 1 && BinaryPrimitives.ReadUInt32LittleEndian(content[ChecksumAt..]) != Crc32C.Of(content[..ChecksumAt]))
        {
            _file.Dispose();
            throw DamagedLogException.Directory(directory, "its file of the term and the vote has a wrong checksum");
        }
        if (length == ChecksumAt)
        {
            // Of a write that also lengthens the file, a crash might leave all but the checksum.
            RandomAccess.Write(_file, content[ChecksumAt..], ChecksumAt);
        }
        var hasVoted = content[0] != 0 && content[VoteAt..TermAt].ContainsAnyExcept((byte)0);
        if (length >= ChecksumAt)
            _state = new(BinaryPrimitives.ReadInt64LittleEndian(content[TermAt..]), hasVoted ? new(content[VoteAt..]) : null);
    }

    internal long Term => _state.Term;

    /// <summary>Whether it has voted for no other in this term.</summary>
    internal bool MayVoteFor(ClusterMemberId member) => _state.Vote is not { } vote || vote == member;

    /// <summary>Begins the next term with a vote; answers that term.</summary>
    internal async Task<long> IncrementTermAsync(ClusterMemberId member)
    {
        await ChangeAsync(new(Term + 1, member));
        return Term;
    }

    internal Task UpdateTermAsync(long term, bool resetLastVote) => ChangeAsync(new(term, resetLastVote ? null : _state.Vote));

    internal Task UpdateVotedForAsync(ClusterMemberId member) => ChangeAsync(_state with { Vote = member });

    public void Dispose() => _file.Dispose();

    /// <summary>It cannot be cancelled: what shows has to be written.</summary>
    private async Task ChangeAsync(State state)
    {
        var content = new byte[Bytes];
        content[0] = CheckedForm;
        state.Vote?.Format(content.AsSpan(VoteAt));
        BinaryPrimitives.WriteInt64LittleEndian(content.AsSpan(TermAt), state.Term);
        BinaryPrimitives.WriteUInt32LittleEndian(content.AsSpan(ChecksumAt), Crc32C.Of(content.AsSpan(..ChecksumAt)));
        _state = state;
        try
        {
            await RandomAccess.WriteAsync(_file, content, fileOffset: 0);
        }
        catch (Exception failure)
        {
            _failed(failure);
            throw;
        }
    }

    private sealed record State(long Term, ClusterMemberId? Vote);
}
