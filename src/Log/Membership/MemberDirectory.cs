using System.Globalization;
using System.Text;
using AdvoCache.Core;

namespace AdvoCache.Log;

/// <summary>
/// The members as this node knows them, and what it is among them; kept in the data directory's file <c>members</c>.
/// Invariant: what it says was on the medium before, so that a node never goes back behind a change that it acted on. The settings count
/// until the cluster was founded or joined, and for a node alone always; otherwise this file does.
/// </summary>
internal sealed class MemberDirectory
{
    internal const string FileName = "members";
    private const string Heading = "advocache members 1";

    private readonly string _path;
    private readonly Lock _gate = new();
    private volatile State _state;

    private MemberDirectory(string path, State state)
    {
        _path = path;
        _state = state;
    }

    internal string Name => _state.Name;

    /// <summary>Which incarnation of this member the node is; see <see cref="ClusterMember.Incarnation"/>.</summary>
    internal ulong Incarnation => _state.Incarnation;

    /// <summary>Whether this node has a part in Raft: it helped to found the cluster, or got a leader's state.</summary>
    internal bool IsAdmitted => _state.IsAdmitted;

    /// <summary>An operator started the cluster over with this node's state; the log does not say so yet.</summary>
    internal bool IsRecovering => _state.IsRecovering;

    internal MemberTable Table => _state.Table;

    internal ClusterMember? Self => Table.Find(Name);

    /// <exception cref="ForeignDataException">The directory belongs to another node.</exception>
    /// <exception cref="DamagedLogException">The file is damaged, or there is none beside a log or snapshots.</exception>
    internal static MemberDirectory Open(NodeOptions options)
    {
        var path = Path.Combine(options.DataDirectory, FileName);
        if (File.Exists(path))
        {
            // A process that was killed may have renamed it, and its system not have put that on the medium yet.
            Medium.SyncDirectory(options.DataDirectory);
            var state = Parse(File.ReadAllText(path)) ?? throw DamagedLogException.Directory(options.DataDirectory, $"the file {FileName} is damaged or of another version");
            if (!string.Equals(state.Name, options.Name, StringComparison.Ordinal))
                throw new ForeignDataException(options.DataDirectory, state.Name, options.Name);
            // Until it has a part in the cluster, what the operator says counts, and for a node alone always: nobody else has to know its addresses.
            if (!state.IsAdmitted)
                return new(path, state with { Table = new(LogIndex.None, options.Members) });
            if (state.Table.Members is [{ } alone] && options.Members is [{ } self] && string.Equals(alone.Name, self.Name, StringComparison.Ordinal))
                return new(path, state with { Table = state.Table with { Members = [self with { Incarnation = alone.Incarnation, IsVoter = alone.IsVoter }] } });
            return new(path, state);
        }
        // A new node would remove them.
        if (Directory.Exists(Path.Combine(options.DataDirectory, DurableLog.Folder)) || Directory.Exists(Path.Combine(options.DataDirectory, SnapshotStore.Folder)))
            throw DamagedLogException.Directory(options.DataDirectory, $"there is a log or a snapshot but no file {FileName}");
        var members = new MemberDirectory(path, new(options.Name, 0, false, false, new(LogIndex.None, options.Members)));
        members.Save(members._state);
        return members;
    }

    /// <exception cref="RemovedException">The table that this node acted on last has no place for it.</exception>
    internal void ThrowIfRemoved()
    {
        // Who has just joined knows the table from before that.
        if (Table.Version != LogIndex.None && RemovalBy(Table) is { } removal)
            throw removal;
    }

    /// <summary>Why this node has no part in the cluster any more, by that table; null: it has.</summary>
    internal RemovedException? RemovalBy(MemberTable table)
        => table.Find(Name) is var self && self?.Incarnation == Incarnation ? null : new(Name, isReplaced: self is not null);

    /// <summary>Takes a newer table. Returns when it is on the medium; false when this one stays.</summary>
    internal bool Adopt(MemberTable table)
    {
        lock (_gate)
        {
            if (table.Version <= Table.Version || (IsRecovering && !SameMembers(table)))
                return false;
            Save(_state with { Table = table, IsRecovering = false });
            return true;
        }
    }

    /// <summary>Takes part in Raft from here on.</summary>
    internal void Admit(ulong incarnation)
    {
        lock (_gate)
            Save(_state with { Incarnation = incarnation, IsAdmitted = true });
    }

    /// <summary>
    /// Makes this node the only voter of a cluster that starts over with its state; the others have to join again. It has the members that the settings name, who may have other addresses
    /// than before; if they name this node alone, those that it knows.
    /// </summary>
    internal void Recover(ulong newIncarnation, IReadOnlyList<ClusterMember> wanted)
    {
        lock (_gate)
        {
            var members = wanted.Count > 1 || Self is null ? wanted : Table.Members;
            Save(_state with
            {
                IsAdmitted = true,
                IsRecovering = true,
                Incarnation = newIncarnation,
                Table = Table with
                {
                    // The log gives it one, and may have lost the end that had the last.
                    Version = LogIndex.None,
                    Members =
                    [
                        .. members.Select(member => string.Equals(member.Name, Name, StringComparison.Ordinal)
                            ? member with { Incarnation = newIncarnation, IsVoter = true }
                            : member with { Incarnation = ClusterMember.NoIncarnation, IsVoter = false }),
                    ],
                },
            });
        }
    }

    private bool SameMembers(MemberTable table) => table.Encode().Span.SequenceEqual(Table.Encode().Span);

    private void Save(State state)
    {
        var part = _path + ".part";
        Medium.Write(part, Print(state));
        File.Move(part, _path, overwrite: true);
        Medium.SyncDirectory(Path.GetDirectoryName(_path)!);
        _state = state;
    }

    private static string Print(State state)
    {
        var text = new StringBuilder();
        text.Append(Heading).Append('\n');
        text.Append(CultureInfo.InvariantCulture, $"node {state.Name}\n");
        text.Append(CultureInfo.InvariantCulture, $"incarnation {state.Incarnation}\n");
        text.Append(CultureInfo.InvariantCulture, $"admitted {(state.IsAdmitted ? "yes" : "no")}\n");
        text.Append(CultureInfo.InvariantCulture, $"recovering {(state.IsRecovering ? "yes" : "no")}\n");
        text.Append(CultureInfo.InvariantCulture, $"version {state.Table.Version.Value}\n");
        foreach (var member in state.Table.Members)
        {
            text.Append(
                CultureInfo.InvariantCulture,
                $"member {member.Name} {member.RaftHost} {member.RaftPort} {member.ClientUrl} {member.LinkAddress.OriginalString} {member.Incarnation} {(member.IsVoter ? "voter" : "joining")}\n");
        }
        text.Append(CultureInfo.InvariantCulture, $"end {state.Table.Members.Count}\n");
        var all = text.ToString();
        return $"{all}crc32c {ChecksumOf(all)}\n";
    }

    private static string ChecksumOf(string text) => Crc32C.Of(Encoding.UTF8.GetBytes(text)).ToString("x8", CultureInfo.InvariantCulture);

    /// <summary>Null: something in it is not as it was written. A single letter decides whether this node keeps its log.</summary>
    private static State? Parse(string text)
    {
        var sealedAt = text.LastIndexOf("crc32c ", StringComparison.Ordinal);
        if (sealedAt < 0 || text[sealedAt..] != $"crc32c {ChecksumOf(text[..sealedAt])}\n")
            return null;
        var lines = text[..sealedAt].Split('\n');
        if (lines.Length < 8 || lines[0] != Heading
            || Value(lines[1], "node") is not { } name
            || !ulong.TryParse(Value(lines[2], "incarnation"), CultureInfo.InvariantCulture, out var incarnation)
            || YesOrNo(lines[3], "admitted") is not { } admitted
            || YesOrNo(lines[4], "recovering") is not { } recovering
            || !long.TryParse(Value(lines[5], "version"), CultureInfo.InvariantCulture, out var version)
            || lines[^1].Length > 0
            || !int.TryParse(Value(lines[^2], "end"), CultureInfo.InvariantCulture, out var count))
        {
            return null;
        }
        var members = lines[6..^2].Select(ParseMember).OfType<ClusterMember>().ToList();
        return members.Count == count && lines.Length == count + 8
            ? new(name, incarnation, admitted, recovering, new(new(version), members))
            : null;
    }

    private static ClusterMember? ParseMember(string line)
        => line.Split(' ') is ["member", var name, var raftHost, var port, var clientUrl, var link, var incarnation, ("voter" or "joining") and var role]
            && int.TryParse(port, CultureInfo.InvariantCulture, out var raftPort)
            && Uri.TryCreate(link, UriKind.Absolute, out var linkAddress)
            && ulong.TryParse(incarnation, CultureInfo.InvariantCulture, out var number)
                ? new(name, raftHost, raftPort, clientUrl, linkAddress) { Incarnation = number, IsVoter = role == "voter" }
                : null;

    private static bool? YesOrNo(string line, string key) => Value(line, key) switch
    {
        "yes" => true,
        "no" => false,
        _ => null,
    };

    private static string? Value(string line, string key)
        => line.StartsWith(key + ' ', StringComparison.Ordinal) ? line[(key.Length + 1)..] : null;

    private sealed record State(string Name, ulong Incarnation, bool IsAdmitted, bool IsRecovering, MemberTable Table);
}
