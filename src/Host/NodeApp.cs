using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text;
using AdvoCache.Core;
using AdvoCache.Host.Connections;
using AdvoCache.Host.Fanout;
using AdvoCache.Host.Logging;
using AdvoCache.Host.Metrics;
using AdvoCache.Host.Passwords;
using AdvoCache.Host.Sockets;
using AdvoCache.Host.Threading;
using AdvoCache.Log;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;

namespace AdvoCache.Host;

/// <summary>Runs one node until it is told to stop: puts the parts together, starts them in order, stops them in the other.</summary>
internal static class NodeApp
{
    /// <summary>Connections beyond the clients' that must always find a place: node links, health checks, status.</summary>
    private const int ReservedConnections = 64;

    /// <summary>What a node has open beside the connections of its client port: the log, snapshots, Raft's connections, the runtime's own.</summary>
    private const int ReservedFiles = 512;

    /// <summary>Gives the exit code. What an operator did wrong is thrown, for <see cref="OperatorErrors"/> to explain.</summary>
    public static async Task<int> RunAsync(Settings settings, IReadOnlyList<string> warnings, CancellationToken cancellationToken)
    {
#if PLANTED_BUGS
        Planted.Bug = Environment.GetEnvironmentVariable("ADVO_TEST_PLANTED_BUG");
#endif
        (settings, warnings) = WithinOpenFiles(settings, warnings);
        using var loops = new EventLoops(settings.EventLoops);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { EnvironmentName = settings.Environment });
        builder.Logging.AddNodeConsole(settings);
        builder.Services.AddRoutingCore();
        builder.Services.AddSingleton<IHostLifetime, NoLifetime>();
        builder.Services.AddSingleton<IConnectionListenerFactory>(new DirectTransport(loops, new(settings.MaxConnections + ReservedConnections)));
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.ListenOn(settings);
            kestrel.AddServerHeader = false;
            // What no endpoint reads of a body, Kestrel reads on the socket's thread.
            kestrel.Limits.MaxRequestBodySize = 2 * MembersEndpoint.MaxBodyBytes;
        });

        await using var app = builder.Build();
        Announce(app.Logger, settings, warnings);

        await using var node = new CacheNode(OptionsOf(settings) with { Loops = loops }, TimeProvider.System, app.Services.GetRequiredService<ILoggerFactory>());
        // In the pool: the log's loop may go on where a command is submitted, and the passwords' threads give way to all others.
        var waits = new PasswordWaits(settings.SheetLinger, TimeProvider.System, prolong => _ = Task.Run(() => node.SubmitAsync(prolong, SessionId.None)));
        using var passwords = new PasswordWorkers(settings.BcryptCost, new(node.Gossip, settings.ClusterSecret), waits);
        var replicas = new ReplicaStream(TimeProvider.System, node.Clock);
        var idle = new IdleIndex(settings.IndexInterval, TimeProvider.System);
        var writers = new OutboxWriters();
        using var deliveries = new Deliveries(ThreadTimer.Time("deliveries"), writers);
        var backpressure = new Backpressure(TimeProvider.System);
        var broadcaster = new Broadcaster(replicas, idle, deliveries, backpressure);
        var services = new ConnectionServices(settings, node, broadcaster, passwords, writers);
        using var meter = new NodeMeter(services, loops);
        using var metrics = new MetricsEndpoint(app.Services, meter, settings.Node);
        Map(app, services, metrics);

        await app.StartAsync(cancellationToken);
        var address = app.Services.GetRequiredService<IServer>().Address();
        services.ListensOn(address);
        app.Logger.Listening(address);
        await node.StartAsync(broadcaster, cancellationToken);
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var supervisor = new Supervisor(TimeProvider.System, app.Logger, stopping.Token);
        var beating = Task.WhenAll(
            supervisor.RunAsync(token => replicas.BeatAsync(node, Encoding.UTF8.GetBytes(settings.Node), token)),
            supervisor.RunAsync(token => idle.RunAsync(node, token)),
            supervisor.RunAsync(token => backpressure.RunAsync(node, token)),
            supervisor.RunAsync(token => broadcaster.KeepAliveAsync(TimeProvider.System, token)),
            supervisor.RunAsync(token => services.Contents.RunAsync(node, token)));

        await Task.WhenAny(Task.Delay(Timeout.Infinite, cancellationToken), node.Broken);
        await stopping.CancelAsync();
        await beating;
        if (node.Broken.IsCompleted)
        {
            var cause = await node.Broken;
            // A node that joins begins to listen for Raft long after its start. Other causes explain themselves.
            app.Logger.Broken(cause is SocketException && OperatorErrors.Explain(cause, settings) is { } line ? line : cause.Message);
            return CommandLine.ExitCode.CannotRun;
        }
        await GracefulStop.RunAsync(app, services);
        return CommandLine.ExitCode.Fine;
    }

    /// <summary>Clients must not take the last file descriptor from the log.</summary>
    private static (Settings, IReadOnlyList<string>) WithinOpenFiles(Settings settings, IReadOnlyList<string> warnings)
    {
        var most = Math.Max(1, OpenFiles.Most - ReservedFiles - ReservedConnections);
        return settings.MaxConnections <= most
            ? (settings, warnings)
            : (settings with { MaxConnections = most }, [.. warnings, $"ADVO_MAX_CONNECTIONS: this node takes only {most} clients, because it may open {OpenFiles.Most} files: raise that limit (ulimit -n)"]);
    }

    private static void Map(WebApplication app, ConnectionServices services, MetricsEndpoint metrics)
    {
        // Requests come on a socket's thread, for which all clients and node links wait. Thousands may come at once, from anybody.
        app.Use(static async (HttpContext context, RequestDelegate next) =>
        {
            await Task.Yield();
            await next(context);
        });
        app.UseRouting();
        app.UseWebSockets();
        // Takes the context as all others do: a handler of any other form loads what compiles expressions, 5 MB.
        app.Map("/health", static context =>
        {
            const string Well = "{\"status\":\"ok\"}";
            context.Response.ContentType = "application/json";
            context.Response.ContentLength = Well.Length;
            return context.Response.WriteAsync(Well);
        });
        app.MapGet("/status", context => StatusEndpoint.ServeAsync(context, services));
        app.MapGet("/metrics", metrics.ServeAsync);
        app.MapGet("/members", context => MembersEndpoint.ListAsync(context, services.Settings, services.Node));
        app.MapPost("/members", context => MembersEndpoint.PlaceAsync(context, services.Settings, services.Node));
        app.MapDelete("/members/{name}", context => MembersEndpoint.RemoveAsync(context, services.Settings, services.Node));
        app.Map("/ws", context => WebSocketEndpoint.ServeAsync(context, services));
        app.Map("/node", context => LinkEndpoint.ServeAsync(context, services.Settings, services.Node, app.Lifetime.ApplicationStopping));
        app.MapFallback(static context =>
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            context.Response.ContentType = "text/plain; charset=utf-8";
            return context.Response.WriteAsync("404 page not found\n");
        });
    }

    private static void Announce(ILogger logger, Settings settings, IReadOnlyList<string> warnings)
    {
        var version = typeof(NodeApp).Assembly.GetName().Version?.ToString(3) ?? "";
        var members = string.Join(',', settings.Members.Select(member => member.Name));
        logger.Starting(RuntimeFeature.IsDynamicCodeSupported ? version : $"{version} (native)", settings.Node, members, settings.Environment, settings.DataDirectory);
        foreach (var warning in warnings)
            logger.SettingsWarning(warning);
    }

    internal static NodeOptions OptionsOf(Settings settings) => new()
    {
        Name = settings.Node,
        Members = [.. settings.Members.Select(MemberOf)],
        DataDirectory = Path.GetFullPath(settings.DataDirectory),
        RaftBind = settings.RaftEndPoint.Address,
        RaftPort = settings.RaftEndPoint.Port,
        ElectionTimeout = settings.ElectionTimeout,
        RequestTimeout = settings.RequestTimeout,
        Isolation = settings.Isolation,
        SheetLinger = settings.SheetLinger,
        CleanupInterval = settings.ExpiryLongestSleep < settings.LockCleanup ? settings.ExpiryLongestSleep : settings.LockCleanup,
        MaxDataBytes = settings.MaxDataBytes,
        SnapshotLogBytes = settings.SnapshotLogBytes,
        HistoryChanges = settings.HistoryChanges,
        HistoryBytes = settings.HistoryBytes,
        DigestInterval = settings.DigestInterval,
        Secret = Encoding.UTF8.GetBytes(settings.ClusterSecret.Reveal()),
    };

    internal static ClusterMember MemberOf(Member member)
        => new(member.Name, member.RaftHost, member.RaftPort, member.ClientUrl, LinkAddressOf(member));

    private static Uri LinkAddressOf(Member member)
    {
        var address = new UriBuilder(member.LinkAddress) { Path = "/node" };
        address.Scheme = string.Equals(address.Scheme, Uri.UriSchemeHttps, StringComparison.Ordinal) ? Uri.UriSchemeWss : Uri.UriSchemeWs;
        return address.Uri;
    }
}
