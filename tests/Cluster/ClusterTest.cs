using System.Collections.Immutable;
using AdvoCache.Tests.Support;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster;

/// <summary>
/// A test with a cluster of three node processes of its own, for whoever kills nodes.
/// What the nodes printed goes into the test's output, which the runner shows when the test fails.
/// </summary>
public abstract class ClusterTest(ITestOutputHelper output) : IAsyncLifetime
{
    protected const string Password = "correct horse";

    /// <summary>Variables with which requests go on waiting while a test takes the majority away.</summary>
    protected static readonly ImmutableDictionary<string, string> Patient = NodeSettings.With(("ADVO_ISOLATION_MS", "60000"), ("ADVO_REQUEST_TIMEOUT_MS", "60000"));

    private TestCluster? _cluster;

    protected TestCluster Cluster => _cluster ?? throw new InvalidOperationException("The cluster is not started yet.");

    /// <summary>Further ADVO_ variables for the nodes.</summary>
    protected virtual ImmutableDictionary<string, string>? Variables => null;

    protected string Sheet { get; } = $"sheet-{Guid.NewGuid():N}";

    public async Task InitializeAsync() => _cluster = await TestCluster.Start(3, Variables);

    public async Task DisposeAsync()
    {
        if (_cluster is null)
            return;
        output.WriteLine(_cluster.Output);
        await _cluster.DisposeAsync();
    }

    /// <summary>Replaces the cluster by a new one, for a test that needs other <see cref="Variables"/> than the rest of its class.</summary>
    protected async Task StartOver(ImmutableDictionary<string, string> variables)
    {
        await Cluster.DisposeAsync();
        _cluster = null;
        _cluster = await TestCluster.Start(3, variables);
    }

    protected Task<TestClient> Open(NodeProcess node) => TestClient.Open(node, Sheet, Password);

    protected List<NodeProcess> PauseAllBut(NodeProcess asked)
    {
        var others = Cluster.Nodes.Where(node => node != asked).ToList();
        others.ForEach(static node => node.Pause());
        return others;
    }

    protected Task UntilPending(NodeProcess node, int requests) =>
        Eventually.Until($"{requests} requests wait for the log", async () => (await node.Status())?.Pending == requests, seen: () => Cluster.Output);

    /// <summary>Whoever leads by then says so.</summary>
    protected Task UntilGivenUp(NodeProcess silent, TimeSpan timeout) =>
        Eventually.Until($"{silent.Name} is given up", () => Cluster.Output.Contains($"Node {silent.Name} is silent", StringComparison.Ordinal), timeout, () => Cluster.Output);

    /// <summary>Sends SIGTERM, and waits until the node says that it stops.</summary>
    protected static async Task BeginStop(NodeProcess node)
    {
        node.Terminate();
        await node.WaitForOutput("INFO  stopping");
    }

    protected static Task HasTaken(NodeProcess node, string action, int count) =>
        Eventually.Until($"{action} is taken", async () => (await node.Metrics()).GetValueOrDefault($"advocache_requests_total{{action=\"{action}\"}}") == count);

    /// <summary>For the notes of a run: shown with the test, and kept in measurements.txt beside the test assembly.</summary>
    protected void Report(string measurement)
    {
        var line = $"{DateTimeOffset.UtcNow:u} {GetType().Name}: {measurement}";
        output.WriteLine(line);
        File.AppendAllText(Path.Combine(AppContext.BaseDirectory, "measurements.txt"), line + "\n");
    }
}
