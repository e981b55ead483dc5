using System.Net.Sockets;
using AdvoCache.Tests.Cluster.Lab;
using AdvoCache.Tests.Cluster.Membership;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Cluster.Nemesis;

/// <summary>A node dies for good. It is removed, added again, and joins empty; in each of these steps a node crashes or is cut off.</summary>
/// <remarks>The cluster answers between the steps. Otherwise all three may start anew, and time stands longer than the judge of expiry allows (docs/adr/0085).</remarks>
internal sealed class ReplaceMember() : Fault("member replaced")
{
    private const double ChangeSeconds = 0.1;
    private const double JoinSeconds = 1;

    /// <summary>Without a delay a change is over before a fault can meet it.</summary>
    private static readonly LinkQuality Far = new() { DelayMs = 15 };

    public override async Task Strike(Battle battle, Random dice)
    {
        var lab = battle.Lab;
        var network = (UserSwitch)lab.Fabric;
        var replaced = dice.OneOf<NodeProcess>(lab.Nodes);
        var others = lab.Nodes.Remove(replaced);
        await battle.During(this, replaced.Name, replaced.Kill, TimeSpan.Zero, async () =>
        {
            network.Degrade(Far);
            await Change(HttpMethod.Delete, replaced.Name, others.Length);
            await Change(HttpMethod.Post, LabCluster.Member(lab.HostOf(replaced)), lab.Nodes.Length);
            await Join();
            network.Degrade(LinkQuality.Perfect);
        });

        async Task Change(HttpMethod method, string what, int members)
        {
            await battle.WaitForAnswer();
            await Task.WhenAll(Upset(others, ChangeSeconds), battle.Until($"there are {members} members", () => TryChange(method, what, members)));
        }

        async Task<bool> TryChange(HttpMethod method, string what, int members)
        {
            try
            {
                var answers = await Task.WhenAll(others.Select(node => Admin.Ask(node, method, what, newSocket: lab.HostOf(node).NewSocket)));
                return answers.All(answer => answer.Body.TryGetProperty("members", out var table) && table.GetArrayLength() == members);
            }
            catch (Exception crashed) when (crashed is HttpRequestException or SocketException)
            {
                return false;
            }
        }

        async Task Join()
        {
            await battle.WaitForAnswer();
            Directory.Delete(replaced.DataDirectory, recursive: true);
            await Start(replaced);
            await Upset(lab.Nodes, JoinSeconds);
            await battle.Recover();
        }

        Task Start(NodeProcess node)
        {
            node.Start();
            return battle.Until($"{node.Name} has started", async () => await node.Status() is not null);
        }

        async Task Upset(IReadOnlyList<NodeProcess> candidates, double withinSeconds)
        {
            var victim = dice.OneOf(candidates);
            await Task.Delay(dice.Between(0, withinSeconds));
            if (dice.OneOf(true, false))
            {
                victim.Kill();
                await Start(victim);
                return;
            }
            lab.CutOff(lab.HostOf(victim));
            await Task.Delay(dice.Between(0.3, 1.5));
            network.Heal();
        }
    }
}
