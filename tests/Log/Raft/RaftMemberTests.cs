using System.Net;
using System.Net.Sockets;
using AdvoCache.Log;
using AdvoCache.Tests.Support;
using DotNext.Net.Cluster;

namespace AdvoCache.Tests.Log.Raft;

/// <summary>The library asks a member one round after the other, and may be waiting for the last of a long queue.</summary>
public sealed class RaftMemberTests
{
    [Fact]
    public async Task Rounds_do_not_wait_for_a_member_that_was_silent_until_it_is_connected_again()
    {
        using var frozen = new TcpListener(IPAddress.Loopback, 0);
        frozen.Start();
        using var folder = new ScratchFolder();
        var options = OneOfThree.OptionsOf("n1", folder.Path);
        var members = MemberDirectory.Open(options with { Members = [.. options.Members.Select(member => member with { RaftPort = ((IPEndPoint)frozen.LocalEndpoint).Port })] });
        await using var node = await OneOfThree.OpenAsync();
        using var member = new RaftMember(node.Raft, node.Log, new(new(members, options.Secret), Quiet.Logger), "n2", isRemote: true, electionTimeout: TimeSpan.FromSeconds(2));
        await Assert.ThrowsAsync<MemberUnavailableException>(Round);

        var next = Round();
        Assert.True(next.IsCompleted);
        await Assert.ThrowsAsync<MemberUnavailableException>(() => next);

        using var back = new PlayedMember(member);
        var answered = Round();
        await back.TakeQuestionAsync();
        back.Answer();
        await answered;

        Task Round() => member.AppendEntriesAsync<StoredEntry, StoredEntry[]>(term: 0, [], prevLogIndex: 0, prevLogTerm: 0, commitIndex: 0, CancellationToken.None);
    }
}
