using AdvoCache.Tests.Cluster.Lab;
using AdvoCache.Tests.Cluster.Nemesis;
using Xunit.Abstractions;

namespace AdvoCache.Tests.Cluster.Chaos;

/// <summary>Faults that outlast every timeout of the nodes, while the kernel's pauses between its tries grow to minutes.</summary>
public sealed class OutageTests(ITestOutputHelper output) : ChaosTest(output)
{
    [LabFact]
    public Task Long_outages() => Play(new Row("long outages", new IsolateLeader(), new LoseMajority(), new OneWayCut(), new PauseLeader(), new Split(), new KillLeader())
    {
        Full = 2,
        Sample = 1,
        Hold = Scale.IsFull ? TimeSpan.FromMinutes(2.5) : null,
        Promises = [Promises.BackWithin(TimeSpan.FromSeconds(5))],
    });
}
