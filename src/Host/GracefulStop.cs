using AdvoCache.Host.Connections;
using AdvoCache.Host.Logging;

namespace AdvoCache.Host;

/// <summary>
/// Leaves so that nobody is hurt: the leadership goes first, while the clients are still served; then the clients are answered and sent
/// away; last this node's word that they left goes into the log. When all nodes stop, the leader goes last. Each step has a limit; together
/// they stay below the ten seconds after which containers are killed.
/// </summary>
internal static class GracefulStop
{
    private static readonly TimeSpan HandOverLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ClientsLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RefusalLimit = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LeftLimit = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan OthersLimit = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ServerLimit = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(10);

    internal static async Task RunAsync(WebApplication app, ConnectionServices services)
    {
        await services.Stopping.CancelAsync();
        app.Logger.Stopping();
        await services.Node.HandOverAsync(HandOverLimit);
        services.Broadcaster.SendAllAway(CloseCodes.GoingAway, Refusals.StoppingReason, ClientsLimit + RefusalLimit);
        var leaving = UntilAsync(AreClientsGone, ClientsLimit);
        await UntilAsync(() => AreClientsGone() || services.Node.IsDeserted, ClientsLimit);
        if (!AreClientsGone())
        {
            // Without a majority nothing is ever answered; then that is the answer.
            services.Node.GiveUp();
            await Task.WhenAll(leaving, UntilAsync(AreClientsGone, RefusalLimit));
        }
        await UntilAsync(() => services.AllHaveLeft || services.Node.IsDeserted, LeftLimit);
        await services.Node.LeaveLastAsync(OthersLimit);
        using var limit = new CancellationTokenSource(ServerLimit);
        await app.StopAsync(limit.Token);
        app.Logger.Stopped();

        bool AreClientsGone() => services.Broadcaster.Connections == 0;
    }

    private static async Task UntilAsync(Func<bool> isSo, TimeSpan limit)
    {
        using var late = new CancellationTokenSource(limit);
        while (!isSo() && !late.IsCancellationRequested)
            await Task.Delay(LookEvery);
    }
}
