using AdvoCache.Core;
using AdvoCache.Log;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Log;

public sealed class MemoryLimitTests
{
    private const int MiB = 1024 * 1024;

    [Theory]
    [InlineData(32, 36, 0)]
    [InlineData(32, 37, 32)]
    [InlineData(1024, 1088, 0)]
    [InlineData(1024, 1089, 32)]
    public void Far_over_the_limit_a_large_value_makes_its_room_even_among_the_smallest(long maxMiB, long sizeMiB, int orders)
        => Assert.Equal(orders, new MemoryLimit(() => sizeMiB * MiB, maxMiB * MiB).OrdersFor(8 * MiB, commands: 1));

    [Fact]
    public async Task A_backlog_of_new_keys_does_not_outrun_it()
    {
        const int Keys = 200_000; // 14 MiB
        const int Backlog = 16 * 1024;
        using var folder = new ScratchFolder();
        await using var one = await OneNode.StartAsync(folder.Path, capacity: Keys, maxDataBytes: MiB);

        Queue<Task> waiting = [];
        for (var key = 0; key < Keys; key++)
        {
            waiting.Enqueue(one.Set($"{key:D6}", "1"));
            if (waiting.Count == Backlog)
                await waiting.Dequeue();
        }
        await Task.WhenAll(waiting);

        var (held, most) = (0, 0);
        foreach (var told in one.Listener.Told)
        {
            held += told.Split(' ')[0] switch { nameof(EventKind.KeySet) => 1, nameof(EventKind.KeyEvicted) => -1, _ => 0 };
            most = Math.Max(most, held);
        }
        Assert.InRange(most * (6 + 1 + 64), MiB, 6 * MiB);
    }
}
