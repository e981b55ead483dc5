using AdvoCache.Client;
using AdvoCache.Client.Locking;
using AdvoCache.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace AdvoCache.Tests.Client.Cluster;

/// <summary>Time stands still, so connections are idle until a test says otherwise.</summary>
public sealed class LockConnectionPoolTests(SingleNodeFixture fixture) : ClientTest, IClassFixture<SingleNodeFixture>
{
    private readonly FakeTimeProvider _time = new();
    private readonly string _sheet = NewSheet();

    [Fact]
    public async Task The_last_holder_has_no_power_over_the_next_on_its_connection()
    {
        await using var client = await Connect();
        var last = await Lock(client, "job");
        await last.DisposeAsync();
        await ConnectionsBecome(client, 2);
        var next = await Lock(client, "job");
        await ConnectionsBecome(client, 2);

        Assert.False(await last.ReleaseAsync());
        var refused = await Assert.ThrowsAsync<AdvoCacheException>(() => client.SetAsync("k", 1, new() { Fence = last.Fence }));

        Assert.Equal(ErrorCode.StaleFence, refused.Code);
        Assert.Null(await client.LockAsync("job", new() { Wait = TimeSpan.Zero }));
        Assert.True(await next.ReleaseAsync());
    }

    [Fact]
    public async Task Waits_that_ran_out_or_were_called_off_get_no_lock_later()
    {
        await using var client = await Connect();
        var held = await Lock(client, "job");
        using var leaving = new CancellationTokenSource();
        var waiting = client.LockAsync("job", token: leaving.Token);
        await Eventually.Until("it waits", async () => await client.LocksAsync() is [{ Waiting: 1 }]);
        await leaving.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        Assert.Null(await client.LockAsync("job", new() { Wait = TimeSpan.FromMilliseconds(10) }));
        await ConnectionsBecome(client, 3);

        await held.DisposeAsync();

        Assert.Empty(await client.LocksAsync());
    }

    [Fact]
    public async Task Few_are_kept_and_not_for_long()
    {
        await using var client = await Connect();
        var locks = await Task.WhenAll(Enumerable.Range(0, LockConnectionPool.MaxIdle + 3).Select(job => Lock(client, $"job {job}")));

        await Task.WhenAll(locks.Select(static held => held.ReleaseAsync()));
        await ConnectionsBecome(client, 1 + LockConnectionPool.MaxIdle);

        _time.Advance(LockConnectionPool.IdleTimeout);
        await ConnectionsBecome(client, 1);
    }

    [Fact]
    public async Task None_outlives_its_client()
    {
        await using var other = await Connect();
        var client = await Connect();
        await Lock(client, "kept");
        await (await Lock(client, "freed")).DisposeAsync();

        await client.DisposeAsync();

        await ConnectionsBecome(other, 1);
    }

    private static async Task<HeldLock> Lock(AdvoCacheClient client, string name) => Assert.IsType<HeldLock>(await client.LockAsync(name));

    private static Task ConnectionsBecome(AdvoCacheClient client, int count)
        => Eventually.Until($"the sheet has {count} connections", async () => (await client.StatsAsync()).Collaborators == count);

    private Task<AdvoCacheClient> Connect() => AdvoCacheClient.ConnectAsync(OptionsFor([fixture.Node], _sheet) with { Time = _time });
}
