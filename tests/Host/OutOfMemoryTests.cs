using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Host;

public sealed class OutOfMemoryTests
{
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
