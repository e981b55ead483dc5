using System.Net.WebSockets;
using AdvoCache.Core;
using Microsoft.Extensions.Logging;

namespace AdvoCache.Log;

/// <content>What this node is among the members: how it gets its part in the cluster, hears of changes and learns that it has none any more.</content>
public sealed partial class CacheNode
{
    /// <summary>Adds a member, which then joins by itself, or moves one to another address. Leader only. Answers what is wrong, or null.</summary>
    public Task<string?> PlaceMemberAsync(ClusterMember member, CancellationToken token) => _membership.PlaceAsync(member, token);

    /// <summary>Takes a member out for good. Leader only. Answers what is wrong, or null.</summary>
    public Task<string?> RemoveMemberAsync(string name, CancellationToken token) => _membership.RemoveAsync(name, token);

    /// <summary>Starts the cluster over with the state in a stopped node's data directory; the other members have to join it with empty ones.</summary>
    /// <returns>The members of the cluster that starts over.</returns>
    /// <exception cref="IOException">The directory cannot be used, or a running node uses it.</exception>
    /// <exception cref="ForeignDataException">The directory belongs to another node.</exception>
    /// <exception cref="DivergedException">The directory's state was found to differ from the other nodes'.</exception>
    /// <exception cref="DamagedLogException">It has no log, or one that cannot be read.</exception>
    public static async Task<IReadOnlyList<ClusterMember>> RecoverAsync(NodeOptions options)
    {
        await using var directoryLock = LockDirectory(options.DataDirectory);
        DivergedMark.ThrowIfPresent(options.DataDirectory);
        var members = MemberDirectory.Open(options);
        if (!members.IsAdmitted || !Directory.Exists(Path.Combine(options.DataDirectory, DurableLog.Folder)))
            throw DamagedLogException.Nothing(options.DataDirectory);
        LogMark.ThrowIfGone(options.DataDirectory);
        try
        {
            // The operator is about to give up the other logs for this one.
            await StoredState.ReadAsync(options.DataDirectory);
        }
        catch (DamagedLogException damage)
        {
            throw damage.InRecovery(options.DataDirectory);
        }
        members.Recover(DrawnId.Next(), options.Members);
        return members.Table.Members;
    }

    /// <summary>Ends the sessions of a member, and lets their locks live out their time. False: no majority answered.</summary>
    private async Task<bool> SuspectAsync(string name)
    {
        var run = Read(name, static (store, member) => store.Nodes.Where(node => node.Name == member).Select(static node => node.Run).FirstOrDefault(NodeRun.None));
        return run == NodeRun.None || await SubmitAsync(new SuspectNode(run, (long)_options.SheetLinger.TotalMilliseconds), SessionId.None) is not null;
    }

    /// <summary>What is left of a state transfer that did not come to its end.</summary>
    private void DiscardUnfinished()
    {
        LogMark.Remove(_options.DataDirectory);
        foreach (var name in (string[])[DurableLog.Folder, SnapshotStore.Folder])
        {
            var directory = Path.Combine(_options.DataDirectory, name);
            if (Directory.Exists(directory))
                Directory.Delete(directory, recursive: true);
        }
    }

    private void SayIfMembersDiffer()
    {
        var wanted = _options.Members.Select(static member => member.Addresses).Order(StringComparer.Ordinal);
        var known = _members.Table.Members.Select(static member => member.Addresses).Order(StringComparer.Ordinal).ToArray();
        if (!wanted.SequenceEqual(known))
            _logger.MembersDiffer(string.Join(", ", known));
    }

    private async Task StartRaftAsync(CancellationToken token)
    {
        if (_members.IsRecovering)
            await _log.Promises.UpdateTermAsync(_log.Promises.Term + 1, resetLastVote: true);
        var raft = new RaftNode(_options, _raftPort!, _log, _members.Table, _peers, _loggers);
        raft.LeaderChanged = _leadership.Changed;
        await raft.StartAsync(token);
        _raft = raft;
        // A table may have come in between.
        _ = raft.SetVotersAsync(_members.Table);
        _takesPart.TrySetResult();
        _leadership.Changed();
    }

    /// <summary>Gets this node its part in the cluster, if it has no log, and its vote, if it has none yet.</summary>
    private async Task AdmitAsync()
    {
        try
        {
            if (!_members.IsAdmitted)
            {
                await _admission.RunAsync(SeedAsync, _stopping.Token);
                await StartRaftAsync(_stopping.Token);
            }
            await _admission.ReportAsync(_stopping.Token);
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // The node stops before it took part.
        }
        catch (Exception failed)
        {
            _store.Broken.TrySetResult(failed);
        }
    }

    /// <summary>Makes a leader's state the beginning of the empty log, and this node bound to that leader's term.</summary>
    private async Task SeedAsync(TransferredState state)
    {
        await _log.InstallAsync(state.Snapshot.Entry, _stopping.Token);
        await _log.Promises.UpdateTermAsync(state.LeaderTerm, resetLastVote: true);
        await _log.Promises.UpdateVotedForAsync(RaftNode.IdOf(state.Leader));
    }

    /// <summary>Gets the leader's latest snapshot.</summary>
    private async Task FetchSnapshotAsync(Stream into, CancellationToken token)
    {
        if (Leader is not { } leader)
            throw new IOException("There is no leader to get a snapshot from.");
        try
        {
            using var link = await LinkSocket.OpenAsync(
                leader.LinkAddress, new(LinkPurpose.Fetch, _members.Name, _members.Incarnation, _linkId), _options.Secret, token);
            await StateTransfer.ReceiveHeadingAsync(link, token);
            await StateTransfer.ReceiveAsync(link, into, token);
            await link.CloseAsync("it is here");
        }
        catch (Exception broken) when (broken is WebSocketException or UnauthorizedAccessException or ObjectDisposedException or InvalidOperationException
            || (broken is OperationCanceledException && !token.IsCancellationRequested))
        {
            throw new IOException($"the link to {leader.Name} broke: {broken.Message}", broken);
        }
    }

    /// <summary>Called by the applier: when it returns, the table is on the medium.</summary>
    private void MembersSet(LogIndex version, ReadOnlyMemory<byte> encoded)
    {
        if (MemberTable.Decode(version, encoded) is not { } table)
            throw DamagedLogException.Members(version.Value);
        // The last voter may have to be elected once more before it knows that it is alone. This one goes when that one says so.
        if (table.Find(_members.Name) is null && _members is { IsAdmitted: true, Self.IsVoter: true } && _members.Table.Voters.Count() == 2)
            return;
        Adopt(table);
    }

    /// <summary>Works with a table that is committed, unless this node has a newer one.</summary>
    private void Adopt(MemberTable table)
    {
        if (!_members.Adopt(table))
            return;
        _logger.MembersChanged(string.Join(", ", table.Members.Select(static member => member.Name + (member.IsVoter ? "" : " (joining)"))));
        _peers.DropStrangers();
        _ = _raft?.SetVotersAsync(table);
        _submissions.Work.Raise();
        if (_members.IsAdmitted && _members.RemovalBy(_members.Table) is { } removal)
            _store.Broken.TrySetResult(removal);
    }

    /// <summary>
    /// Asks the others for their tables while this node is cut off, since the log need not tell it: they end its connections when they apply its removal,
    /// and without the news of a new voter there may be no leader to bring any (docs/adr/0014).
    /// </summary>
    private async Task LearnOfMembersAsync(CancellationToken token)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), _time);
        while (await timer.WaitForNextTickAsync(token))
        {
            if (!IsCutOff || !_members.IsAdmitted)
                continue;
            foreach (var other in await _admission.AskAllAsync(token))
                LearnFrom(other);
        }
    }

    private void LearnFrom(Standing other)
    {
        if (!other.HasNewerTable(_store.ClusterId, _members.Table.Version))
            return;
        if (_members.RemovalBy(other.Table) is { } removal)
            _store.Broken.TrySetResult(removal);
        else
            Adopt(other.Table);
    }
}
