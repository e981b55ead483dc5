using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Host;

public sealed class OutOfMemoryTests
{
    [Theory]
    [InlineData(768, 8, null)]
    [InlineData(384, 4, null)]
    [InlineData(384, 8, "ADVO_MAX_MESSAGE_BYTES=4194304")]
    [InlineData(192, 2, "ADVO_HISTORY_BYTES=33554432")]
    public async Task A_node_warns_at_its_start_if_its_heap_is_small_for_its_limits(int heapMiB, int messageMiB, string? advice)
    {
        using var node = new HostProcess([("DOTNET_GCHeapHardLimit", $"{heapMiB << 20:x}"), ("ADVO_MAX_MESSAGE_BYTES", $"{messageMiB << 20}")], "--port", "127.0.0.1:0");
        await node.PortAsync();

        var warnings = node.Output.Where(static line => line.Contains("out of memory", StringComparison.Ordinal));
        if (advice is null)
            Assert.Empty(warnings);
        else
            Assert.Contains(advice, Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_runs_out_of_memory_ends_and_says_so()
    {
        const int HeapBytes = 32 * 1024 * 1024;
        using var node = new HostProcess([("DOTNET_GCHeapHardLimit", $"{HeapBytes:x}"), ("ADVO_MAX_MESSAGE_BYTES", $"{HeapBytes}")], "--port", "127.0.0.1:0");
        await using var client = await TestClient.Connect(new Uri($"ws://127.0.0.1:{await node.PortAsync()}/ws"));

        await client.Send(new string(' ', HeapBytes)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

        Assert.Equal(1, await node.ExitCodeAsync());
        Assert.Contains("out of memory", Assert.Single(node.Error), StringComparison.Ordinal);
    }
}
