using System.Diagnostics;
using AdvoCache.Bench.Load;
using AdvoCache.Bench.Systems;

namespace AdvoCache.Bench.Works;

/// <summary>The leader fails while a client of another node writes: how long until a write that was asked afterwards is acknowledged.</summary>
internal sealed class FailoverWork(string name, Action<Target> fail)
{
    /// <summary>A killed leader's sockets are closed. A frozen one is only silent, like one whose machine is gone.</summary>
    internal static readonly FailoverWork[] All = [new("failover", static target => target.KillLeader()), new("failover, frozen", static target => target.FreezeLeader())];

    private const double WritesPerSecond = 200;
    private const int ValueBytes = 100;
    private static readonly TimeSpan Before = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    internal string Name => name;

    internal static bool Suits(Target target) => target.Does(Feature.Failover);

    internal Sample Measure(Target target)
    {
        var relay = new RelayLoad();
        using var run = new LoadRun();
        var number = Meter.NextRun;
        run.Open(client => target.FollowerClient(number, client, relay));
        var watch = new Watch(new SteadyLoop(run, new RequestMix(100, 100, 1), new Payload(ValueBytes), WritesPerSecond));
        relay.To = watch;
        run.Run(relay, Before);
        watch.FailedAt = Stopwatch.GetTimestamp();
        fail(target);
        run.Run(relay, Limit, () => watch.Recovered is not null);
        var milliseconds = (watch.Recovered ?? Limit).TotalMilliseconds;
        return new(Name, target.Name, 1000 / milliseconds, milliseconds, milliseconds, 0, 0, 0);
    }

    private sealed class Watch(SteadyLoop load) : ILoad
    {
        internal long FailedAt { get; set; }

        internal TimeSpan? Recovered { get; private set; }

        public TimeSpan Ask() => load.Ask();

        public void Answered(Connection connection, long ticks, bool succeeded)
        {
            var now = connection.ReceivedAt;
            if (succeeded && FailedAt > 0 && now - ticks > FailedAt)
                Recovered ??= Stopwatch.GetElapsedTime(FailedAt, now);
        }

        public void Heard(Connection connection, ReadOnlySpan<byte> message)
        {
        }
    }
}
