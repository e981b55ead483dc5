using System.Net.WebSockets;
using AdvoCache.Core;
using Microsoft.Extensions.Logging;

namespace AdvoCache.Log;

/// <summary>
/// How a node without a log gets its part in the cluster. It must not vote as if it had never promised anything: so it keeps its Raft port
/// closed and asks the other members. When all of them answer, none has a log either and all name the same members, they found the cluster together. Otherwise a
/// leader has to let it in. Raft, Ongaro 2014, has no such step: it takes for granted that a log outlives its node.
/// </summary>
internal sealed class Admission(MemberDirectory members, ReadOnlyMemory<byte> secret, SnapshotStore snapshots, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan AskPatience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(250);

    /// <summary>So often the pause grows after transfers that failed: up to 16 s.</summary>
    private const int MostDoublings = 6;
    private static readonly TimeSpan ReportPatience = TimeSpan.FromSeconds(10);

    /// <summary>Nodes that start together find each other within this time, and nobody wants a warning of it.</summary>
    private static readonly TimeSpan SayAfter = TimeSpan.FromSeconds(2);

    private readonly long _began = time.GetTimestamp();
    private readonly RecentLines _said = new();

    /// <summary>Each has cost the leader all of its state, and a change of the members.</summary>
    private int _failedTransfers;

    /// <summary>What this node waits for before it can take part; null when nothing is in its way.</summary>
    internal string? WaitsFor { get; private set; }

    /// <summary>Returns when the node may start Raft. <paramref name="seed"/> puts a state that a leader sent into the empty log.</summary>
    internal async Task RunAsync(Func<TransferredState, Task> seed, CancellationToken token)
    {
#if PLANTED_BUGS
        if (Planted.Has(Planted.WipedLogVotes))
        {
            members.Admit(incarnation: 0);
            return;
        }
#endif
        for (var before = 0; !await TryAsync(seed, token); before = _failedTransfers)
            await Task.Delay(_failedTransfers == before ? AskAgainAfter : AskAgainAfter * (1 << Math.Min(_failedTransfers, MostDoublings)), time, token);
        WaitsFor = null;
    }

    /// <summary>Tells a leader, until one has understood, that this node has the state and takes part.</summary>
    internal async Task ReportAsync(CancellationToken token)
    {
        while (members.Self is { IsVoter: false } && !await TryReportAsync(token))
            await Task.Delay(AskAgainAfter, time, token);
        WaitsFor = null;
    }

    /// <summary>What the other members are, as far as they answer.</summary>
    internal async Task<Standing[]> AskAllAsync(CancellationToken token)
        => [.. (await Task.WhenAll(Others().Select(other => AskAsync(other, token)))).Select(static answer => answer.Standing).OfType<Standing>()];

    private async Task<bool> TryAsync(Func<TransferredState, Task> seed, CancellationToken token)
    {
        var others = Others();
        var answers = await Task.WhenAll(others.Select(other => AskAsync(other, token)));
        var standings = answers.Select(static answer => answer.Standing).ToArray();
        var silent = others.Where((_, i) => standings[i] is null).Select(static other => other.Name).ToArray();
        if (standings.All(static standing => standing is { Kind: StandingKind.Empty or StandingKind.Founding }))
            return TryFound(others, standings);
        for (var i = 0; i < others.Length; i++)
        {
            if (standings[i] is { IsLeader: true })
                return await TryJoinAsync(others[i], seed, token);
        }
        if (answers.FirstOrDefault(static answer => answer.Refusal is not null).Refusal is { } refusal)
            Wait(refusal);
        else if (standings.FirstOrDefault(static standing => standing is { Kind: StandingKind.Member }) is null)
            Wait($"this node has no log and waits for {string.Join(" and ", silent)} to answer: a new cluster starts when all of its members are there");
        else if (silent.Length == 0 && standings.Count(static standing => standing is { Kind: StandingKind.Member }) * 2 < members.Table.Voters.Count())
            Wait(MajorityLost(others, standings));
        else
            Wait(NoLeader(silent));
        return false;
    }

    /// <summary>One that names other members founds another cluster, and the majorities of the two need have nobody in common.</summary>
    private bool TryFound(ClusterMember[] others, Standing?[] standings)
    {
        var names = members.Table.Names;
        foreach (var (other, standing) in others.Zip(standings))
        {
            if (string.Equals(standing?.Table.Names, names, StringComparison.Ordinal))
                continue;
            Wait($"{other.Name} has the members {standing?.Table.Names}, and this node {names}: a new cluster starts when all name the same in ADVO_MEMBERS");
            return false;
        }
        members.Admit(incarnation: 0);
        return true;
    }

    /// <summary>One that is silent may lead, at another address than this node's settings have.</summary>
    private static string NoLeader(string[] silent) => "this node has no log and waits for a leader to join; "
        + (silent.Length == 0 ? "there is none at the moment" : $"{string.Join(" and ", silent)} does not answer at the address in ADVO_MEMBERS, and no other leads");

    private static string MajorityLost(ClusterMember[] others, Standing?[] standings)
    {
        var newest = others.Zip(standings).Where(static pair => pair.Second is { Kind: StandingKind.Member }).MaxBy(static pair => (pair.Second!.Term, pair.Second.LastEntry));
        return $"a majority of the members lost its log. {newest.First.Name} has the newest one: stop it, run its \"recover\" command on its data directory, start it again"
            + " (docs/operating.md, \"A majority lost its logs\")";
    }

    private async Task<bool> TryJoinAsync(ClusterMember leader, Func<TransferredState, Task> seed, CancellationToken token)
    {
        try
        {
            using var link = await OpenAsync(leader, LinkPurpose.Join, token);
            var heading = await StateTransfer.ReceiveHeadingAsync(link, token);
            var state = await snapshots.ReceiveAsync((into, stop) => StateTransfer.ReceiveAsync(link, into, stop), token);
            await seed(new(state, heading.LeaderTerm, leader.Name));
            members.Admit(heading.Incarnation);
            logger.StateTransferred(leader.Name, state.Entry);
            return true;
        }
        catch (LinkRefusedException refused)
        {
            Wait($"{leader.Name} does not let this node in: {refused.Message}");
        }
        catch (Exception broken) when (IsNetwork(broken, token))
        {
            _failedTransfers++;
            Wait($"the state of {leader.Name} did not get here: {broken.Message}");
        }
        return false;
    }

    private async Task<(Standing? Standing, string? Refusal)> AskAsync(ClusterMember other, CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(AskPatience);
        try
        {
            using var link = await OpenAsync(other, LinkPurpose.Ask, limit.Token);
            return (Standing.Decode(await link.ReceiveAsync(limit.Token)), null);
        }
        catch (LinkRefusedException refused)
        {
            return (null, $"{other.Name} refuses this node: {refused.Message}");
        }
        catch (UnauthorizedAccessException)
        {
            return (null, $"{other.Name} {LinkSecret.NotKnown}");
        }
        catch (Exception silent) when (IsNetwork(silent, token))
        {
            return default;
        }
    }

    private async Task<bool> TryReportAsync(CancellationToken token)
    {
        foreach (var other in Others())
        {
            if (await TryReportAsync(other, token))
                return true;
        }
        return false;
    }

    private async Task<bool> TryReportAsync(ClusterMember other, CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(ReportPatience);
        try
        {
            using var link = await OpenAsync(other, LinkPurpose.Report, limit.Token);
            await link.SendAsync(new[] { (byte)LinkMessage.Ready }, limit.Token);
            var answer = await link.ReceiveAsync(limit.Token);
            LinkHandshake.ThrowIfRefused(answer);
            return (LinkMessage)answer.Span[0] == LinkMessage.Done;
        }
        catch (LinkRefusedException refused)
        {
            if (!string.Equals(refused.Message, LinkServer.NotTheLeader, StringComparison.Ordinal))
                Wait($"{other.Name} does not let this node count: {refused.Message}");
            return false;
        }
        catch (Exception failed) when (failed is UnauthorizedAccessException || IsNetwork(failed, token))
        {
            return false;
        }
    }

    private ClusterMember[] Others() => [.. members.Table.Members.Where(member => !string.Equals(member.Name, members.Name, StringComparison.Ordinal))];

    private Task<LinkSocket> OpenAsync(ClusterMember other, LinkPurpose purpose, CancellationToken token)
        => LinkSocket.OpenAsync(other.LinkAddress, new(purpose, members.Name, members.Incarnation, LinkId: 0), secret, token);

    private void Wait(string what)
    {
        WaitsFor = what;
        if (time.GetElapsedTime(_began) >= SayAfter && _said.IsNews(members.Name, what))
            logger.WaitsToJoin(what);
    }

    private static bool IsNetwork(Exception failed, CancellationToken token)
        => failed is WebSocketException or IOException or InvalidDataException or ObjectDisposedException or InvalidOperationException
            || (failed is OperationCanceledException && !token.IsCancellationRequested);
}

/// <summary>A leader's state on its way into an empty log, and the term and leader that this node is bound to by it.</summary>
internal sealed record TransferredState(LoadedSnapshot Snapshot, long LeaderTerm, string Leader);
