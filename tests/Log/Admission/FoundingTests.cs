using System.Net;
using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log.Admission;

/// <summary>n1 has no log, and asks n2, which the test plays.</summary>
public sealed class FoundingTests : IDisposable
{
    private readonly ScratchFolder _folder = new();
    private readonly HttpListener _other = new();

    public void Dispose()
    {
        _other.Close();
        _folder.Dispose();
    }

    /// <summary>A node that is about to found a cluster alone answers so for a moment. Two that wait to be added to it would have a cluster of their own.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_nodes_that_name_the_same_members_found_a_cluster_together(bool otherHasBegun)
    {
        var port = FreePorts.Take();
        _other.Prefixes.Add($"http://127.0.0.1:{port}/");
        _other.Start();
        var options = OneOfThree.OptionsOf("n1", _folder.Path);
        options = options with { Members = [options.Members[1] with { LinkAddress = new($"ws://127.0.0.1:{port}/node") }, options.Members[0]] };
        var members = MemberDirectory.Open(options);
        var admission = new AdvoCache.Log.Admission(members, options.Secret, new(_folder.Child("snapshots"), new(long.MaxValue), Quiet.Logger), TimeProvider.System, Quiet.Logger);
        var standing = new Standing(otherHasBegun ? StandingKind.Founding : StandingKind.Empty, IsLeader: false, Term: 0, LastEntry: 0, Cluster: default, members.Table);
        var admitted = admission.RunAsync(static _ => Task.CompletedTask, default);

        await AnswerUntil(() => admission.WaitsFor?.StartsWith("n2 has the members n2, and this node n1, n2", StringComparison.Ordinal) is true || admitted.IsCompleted, members.Table.Without("n1"));
        Assert.False(members.IsAdmitted);

        await AnswerUntil(() => admitted.IsCompleted, members.Table with { Members = [.. options.Members.Reverse()] });
        Assert.True(members.IsAdmitted);

        async Task AnswerUntil(Func<bool> isOver, MemberTable table)
        {
            do
            {
                var asked = _other.GetContextAsync();
                if (await Task.WhenAny(asked, admitted).WaitAsync(Eventually.DefaultTimeout) == admitted)
                    return;
                // Who has waited too long for it asks again.
                await Task.WhenAny(Answer(await asked, options.Secret, standing with { Table = table }));
            }
            while (!isOver());
        }
    }

    private static async Task Answer(HttpListenerContext asked, ReadOnlyMemory<byte> secret, Standing standing)
    {
        using var link = new LinkSocket((await asked.AcceptWebSocketAsync(subProtocol: null)).WebSocket);
        await LinkHandshake.AcceptAsync(link, secret, default);
        await link.SendAsync(standing.Encode(), default);
        await link.CloseAsync("answered");
    }
}
