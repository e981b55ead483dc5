using AdvoCache.Core;
using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log;

/// <summary>The log and Raft of n1, one of three members. Nobody plays the others unless a test does.</summary>
internal sealed class OneOfThree : IAsyncDisposable
{
    private readonly ScratchFolder _folder = new();
    private readonly ManualResetEventSlim _maySync = new(initialState: true);

    private OneOfThree(int loops, bool onDisk)
    {
        Options = OptionsOf("n1", _folder.Path) with { Loops = new(loops) };
        Members = MemberDirectory.Open(Options);
        Peers = new(Members, Options.Secret);
        Store = new(Submissions, new(_folder.Child("snapshots"), new(long.MaxValue), Quiet.Logger), new(TimeProvider.System), Quiet.Logger);
        var volume = new VolumeGuard(static () => long.MaxValue, static () => true, TimeProvider.System, Quiet.Logger);
        Log = new(_folder.Child("log"), Store, volume, static _ => { }, onDisk ? _ => _maySync.Wait() : null) { Committed = Submissions.Work.Release };
        Raft = new(Options, RaftListener.Bind(new(Options.RaftBind, Options.RaftPort)), Log, Members.Table, Peers, Quiet.Loggers);
    }

    internal NodeOptions Options { get; }

    internal MemberDirectory Members { get; }

    internal RaftPeers Peers { get; }

    internal SubmissionQueue Submissions { get; } = new(TimeProvider.System, TimeSpan.FromSeconds(5));

    internal ReplicatedStore Store { get; }

    internal DurableLog Log { get; }

    internal RaftNode Raft { get; }

    /// <summary>Its log is in memory, but may behave as one on a disk.</summary>
    internal static async Task<OneOfThree> OpenAsync(int loops = 0, bool onDisk = false)
    {
        var node = new OneOfThree(loops, onDisk);
        await node.Log.InitializeAsync(CancellationToken.None);
        return node;
    }

    /// <summary>Of a member of n1 to n3.</summary>
    internal static NodeOptions OptionsOf(string name, string directory, string secret = "the secret of the tests") => new()
    {
        Name = name,
        Members = [.. Enumerable.Range(1, 3).Select(static i => $"n{i}").Select(static member => new ClusterMember(member, "127.0.0.1", 9000, $"ws://{member}/ws", new($"ws://{member}/node")))],
        DataDirectory = directory,
        Secret = System.Text.Encoding.UTF8.GetBytes(secret),
    };

    /// <summary>Appends an entry without commands.</summary>
    internal long Append() => Log.Append(Log.Promises.Term, Codec.Entries.Of(new Moment(1)));

    internal Task AppendSyncedAsync()
    {
        var index = Append();
        return Eventually.Until("it is synced", () => Log.LastSyncedEntryIndex == index);
    }

    /// <summary>On a disk: no sync ends until <see cref="LetSync"/>.</summary>
    internal void HoldSyncs() => _maySync.Reset();

    internal void LetSync() => _maySync.Set();

    /// <summary>A leadership of the present term, without an election.</summary>
    internal LeaderTerm Lead(TimeSpan? patience = null, CancellationToken leadership = default)
    {
        var clock = new ClusterClock(TimeProvider.System);
        var proposer = new Proposer(Log, Raft.Replication, Raft.Term, Submissions, new(), clock, new(static () => 0, long.MaxValue), static () => new(1), Quiet.Logger);
        return new(Log, Raft.Replication, Raft.Term, firstEntry: 0, proposer, clock, new(), patience ?? TimeSpan.MaxValue, leadership);
    }

    public async ValueTask DisposeAsync()
    {
        LetSync();
        await Raft.DisposeAsync();
        await Log.DisposeAsync();
        Options.Loops.Dispose();
        _folder.Dispose();
    }
}
