using System.Globalization;
using System.Text.Json;
using AdvoCache.Bench.Dialects;
using AdvoCache.Bench.Libraries;
using AdvoCache.Bench.Load;

namespace AdvoCache.Bench.Systems;

/// <summary>AdvoCache, one node or three, of an AdvoCache.Host.dll or a native program. Each client has a sheet of its own, since those of one sheet hear each other's changes.</summary>
internal sealed class AdvoCacheTarget(string name, string program, int nodes, Placement placement, string scratch) : ClusterTarget(name, nodes, scratch)
{
    private static readonly HttpClient Http = new();

    internal string DataDirectory { get; init; } = scratch;

    /// <summary>Where the nodes write which code they ran, if at all.</summary>
    internal string? RecordingDirectory { get; init; }

    internal Dictionary<string, string> Settings { get; } = [];

    internal override Connection Client(int run, int number, ILoad load) => Client(run, number, placement, load);

    internal Connection Client(int run, int number, Placement where, ILoad load)
        => ClientAt(NodeFor(number, where), run, number, load);

    protected override Connection ClientAt(int node, int run, int number, ILoad load)
        => new(number, new AdvoCacheDialect(SheetOf(run, number)), Loopback(PortOf(node)), load);

    internal override Connection FanOutClient(int run, int number, ILoad load)
        => new(number, new AdvoCacheDialect(FanOutSheet(run)), Loopback(PortOf(NodeFor(number, Placement.Spread))), load);

    internal override IClientLibrary Library(int run) => new AdvoCacheLibrary(AddressOf(Leader), SheetOf(run, 0));

    internal AdvoCacheView AtFollowers() => new($"{Name} follower", this, Placement.Follower, Scratch);

    internal AdvoCacheView Spread() => new($"{Name} spread", this, Placement.Spread, Scratch);

    internal static string SheetOf(int run, int number) => $"bench-{run}-{number}";

    internal static string FanOutSheet(int run) => $"bench-{run}";

    /// <summary>For clients, of a node that does not lead if there are several.</summary>
    internal Uri FollowerAddress => AddressOf(Leader + 1);

    internal async Task<JsonElement> StatusAsync(int node)
        => JsonDocument.Parse(await Http.GetStringAsync(new Uri($"http://127.0.0.1:{PortOf(node)}/status"))).RootElement;

    internal Task<JsonElement> LeaderStatusAsync() => StatusAsync(Leader);

    /// <summary>The log entry of the last comparison in which digests agreed.</summary>
    internal async Task<long> DigestsAgreedAsync() => (await LeaderStatusAsync()).GetProperty("digestsAgreed").GetInt64();

    /// <summary>When a node wrote to a snapshot last, in ticks; 0: never. By its files, since the first question for metrics would itself hold it up.</summary>
    internal long SnapshotWrittenAt(int node)
        => new DirectoryInfo(Path.Combine(DataOf(node), "snapshots")).GetFiles().Select(static file => file.LastWriteTimeUtc.Ticks).DefaultIfEmpty().Max();

    internal Task<long> AllocatedByLeaderAsync() => AllocatedAsync(Leader);

    internal async Task<long> AllocatedByAllAsync() => (await Task.WhenAll(Enumerable.Range(0, Nodes).Select(AllocatedAsync))).Sum();

    public override async ValueTask DisposeAsync()
    {
        if (RecordingDirectory is not null)
            Servers.ForEach(static server => server.Stop());
        await base.DisposeAsync();
        for (var node = 0; node < Nodes; node++)
        {
            if (Directory.Exists(DataOf(node)))
                Directory.Delete(DataOf(node), recursive: true);
        }
    }

    /// <summary>In bytes, since it started.</summary>
    private async Task<long> AllocatedAsync(int node) => (await StatusAsync(node)).GetProperty("process").GetProperty("allocatedBytes").GetInt64();

    private int NodeFor(int number, Placement where) => where switch
    {
        Placement.Leader => Leader,
        Placement.Follower => Leader + 1 + (number % (Nodes - 1)),
        _ => Leader + number,
    };

    private Uri AddressOf(int node) => new($"ws://127.0.0.1:{PortOf(node)}/ws");

    private string DataOf(int node) => Path.Combine(DataDirectory, $"{Path.GetFileName(Scratch)}-n{node + 1}");

    protected override ServerProcess Launch(int node)
    {
        var members = string.Join(',', Enumerable.Range(0, Nodes).Select(other => $"n{other + 1}=127.0.0.1:{PeerPortOf(other)}|ws://127.0.0.1:{PortOf(other)}/ws"));
        var environment = new Dictionary<string, string>(Settings)
        {
            ["ADVO_NODE"] = $"n{node + 1}",
            ["ADVO_PORT"] = $"127.0.0.1:{PortOf(node)}",
            ["ADVO_DATA_DIR"] = DataOf(node),
            // Passwords are not what is measured.
            ["ADVO_BCRYPT_COST"] = "4",
        };
        if (Nodes > 1)
        {
            environment["ADVO_MEMBERS"] = members;
            environment["ADVO_RAFT_BIND"] = "127.0.0.1";
        }
        if (RecordingDirectory is { } directory)
            CodeRecording.AddTo(environment, Path.Combine(directory, $"n{node + 1}.txt"));
        var isAssembly = program.EndsWith(".dll", StringComparison.Ordinal);
        return new(string.Create(CultureInfo.InvariantCulture, $"n{node + 1}"), isAssembly ? "dotnet" : program, isAssembly ? [program] : [], Scratch, environment);
    }

    protected override Task UntilReadyAsync() => UntilAsync("all nodes ready", async () =>
    {
        for (var node = 0; node < Nodes; node++)
        {
            var status = await StatusAsync(node);
            if (!status.GetProperty("ready").GetBoolean())
                return false;
            if (status.GetProperty("role").GetString() == "leader")
                Leader = node;
        }
        return true;
    });
}
