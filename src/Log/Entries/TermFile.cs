using System.Buffers.Binary;
using DotNext.Net.Cluster;
using Microsoft.Win32.SafeHandles;

namespace AdvoCache.Log;

/// <summary>
/// This node's term and whom it voted for in it (Raft, figure 2). One change at a time, which Raft sees to. A change shows at once, so that the term before is over
/// even if the disk hangs. Invariant: when it completes it is on the medium, or its failure has been told (docs/adr/0092).
/// </summary>
/// <remarks>file = voted:1 member term:8, little-endian. It is written in place, which a full volume allows, and within one sector.</remarks>
internal sealed class TermFile : IDisposable
{
    internal const string FileName = "state";
    private const int VoteAt = 1;
    private static readonly int TermAt = VoteAt + ClusterMemberId.Size;
    private static readonly int Bytes = TermAt + sizeof(long);

    private readonly SafeFileHandle _file;
    private readonly Action<Exception> _failed;
    private volatile State _state = new(Term: 0, Vote: null);

    /// <summary>Opens the file, or makes an empty one.</summary>
    /// <param name="directory">Of the log.</param>
    /// <param name="failed">Called when the medium refuses a change, before that throws: no entry may be taken any more.</param>
    internal TermFile(string directory, Action<Exception> failed)
    {
        _failed = failed;
        _file = File.OpenHandle(Path.Combine(directory, FileName), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.Read, FileOptions.WriteThrough);
        Span<byte> content = stackalloc byte[Bytes];
        if (RandomAccess.Read(_file, content, fileOffset: 0) == Bytes)
            _state = new(BinaryPrimitives.ReadInt64LittleEndian(content[TermAt..]), content[0] == 0 ? null : new(content[VoteAt..]));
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
        content[0] = (byte)(state.Vote is null ? 0 : 1);
        state.Vote?.Format(content.AsSpan(VoteAt));
        BinaryPrimitives.WriteInt64LittleEndian(content.AsSpan(TermAt), state.Term);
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
