using AdvoCache.Client;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Client.Cluster;

public sealed class LockTests(SingleNodeFixture fixture) : ClientTest, IClassFixture<SingleNodeFixture>
{
    private static readonly LockOptions NoWait = new() { Wait = TimeSpan.Zero };

    [Fact]
    public async Task A_lock_is_held_by_one_and_passed_on_with_a_greater_token()
    {
        var sheet = NewSheet();
        await using var one = await Connect(fixture.Node, sheet);
        await using var other = await Connect(fixture.Node, sheet);
        var held = await one.LockAsync("job");
        Assert.NotNull(held);
        Assert.Null(await other.LockAsync("job", NoWait));

        var waiting = other.LockAsync("job");
        await held.DisposeAsync();
        await using var next = await waiting;

        Assert.NotNull(next);
        Assert.True(next.Token > held.Token);
        Assert.True(held.Lost.IsCancellationRequested);
        Assert.True(next.IsHeld);
    }

    [Fact]
    public async Task A_lock_that_is_being_freed_is_lost_before_another_has_it()
    {
        var sheet = NewSheet();
        await using var relay = new Relay(fixture.Node.WebSocketAddress.Port);
        await using var one = await AdvoCacheClient.ConnectAsync(OptionsFor([], sheet) with { Nodes = [new($"ws://127.0.0.1:{relay.Port}/ws")] });
        await using var other = await Connect(fixture.Node, sheet);
        var held = await one.LockAsync("job");
        Assert.NotNull(held);

        relay.HoldUp();
        var freeing = held.ReleaseAsync();
        await using var next = await other.LockAsync("job");

        Assert.Equal((false, true), (held.IsHeld, next?.IsHeld));
        relay.LetGo();
        await freeing;
    }

    [Fact]
    public async Task A_client_that_is_disposed_frees_its_locks()
    {
        var sheet = NewSheet();
        await using var one = await Connect(fixture.Node, sheet);
        await using var other = await Connect(fixture.Node, sheet);
        var held = await one.LockAsync("job");
        Assert.NotNull(held);

        await one.DisposeAsync();

        Assert.False(held.IsHeld);
        await using var next = await other.LockAsync("job", NoWait);
        Assert.NotNull(next);
        await held.DisposeAsync();
    }

    [Fact]
    public async Task A_lock_is_listed_and_taken_from_a_holder_that_hangs()
    {
        var sheet = NewSheet();
        await using var one = await Connect(fixture.Node, sheet);
        await using var other = await Connect(fixture.Node, sheet);
        await using var held = await one.LockAsync("job", NoWait with { TimeToLive = TimeSpan.FromSeconds(3) });
        Assert.NotNull(held);
        var listed = Assert.Single(await other.LocksAsync());
        Assert.Equal(("job", held.Token, 0, fixture.Node.Name), (listed.Name, listed.Token, listed.Waiting, listed.Node));
        Assert.InRange(listed.TimeToLiveMs, 1, 3_100);

        Assert.False(await other.BreakLockAsync("job", held.Token + 1));
        Assert.True(await other.BreakLockAsync("job", held.Token));

        await using var next = await other.LockAsync("job", NoWait);
        Assert.NotNull(next);
        await Eventually.Until("the former holder knows", () => held.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task Who_releases_a_lock_hears_whether_it_was_held_to_the_end()
    {
        await using var client = await Connect(fixture.Node, NewSheet());
        await using var held = await client.LockAsync("job", NoWait);
        Assert.NotNull(held);
        Assert.True(await held.ReleaseAsync());

        await using var taken = await client.LockAsync("job", NoWait);
        Assert.NotNull(taken);
        Assert.True(await client.BreakLockAsync("job", taken.Token));
        Assert.False(await taken.ReleaseAsync());
    }

    /// <summary>Who asks for a few keys is not sent the others.</summary>
    [Fact]
    public async Task A_client_without_a_copy_asks_and_writes_and_reads_nothing_here()
    {
        var sheet = NewSheet();
        var options = OptionsFor([fixture.Node], sheet) with { LocalCopy = false, CreateSheet = false };
        var missing = await Assert.ThrowsAsync<AdvoCacheException>(() => AdvoCacheClient.ConnectAsync(options));
        Assert.Equal(ErrorCode.NotFound, missing.Code);
        await using var other = await Connect(fixture.Node, sheet);
        await other.SetAsync("k", 1);
        await using var client = await AdvoCacheClient.ConnectAsync(options);

        Assert.Equal("1", System.Text.Encoding.UTF8.GetString((await client.FetchAsync("k"))!.Json.Span)); // It was set.
        await client.SetAsync("k", 2);

        Assert.Equal("2", System.Text.Encoding.UTF8.GetString((await other.FetchAsync("k"))!.Json.Span)); // Likewise.
        Assert.Throws<InvalidOperationException>(() => client.Get<int>("k"));
        Assert.Throws<InvalidOperationException>(() => client.Count);
        await using var held = await client.LockAsync("l", NoWait);
        Assert.NotNull(held);
    }

    [Fact]
    public async Task A_lock_outlives_its_time_while_it_is_renewed()
    {
        var sheet = NewSheet();
        await using var one = await Connect(fixture.Node, sheet);
        await using var other = await Connect(fixture.Node, sheet);
        await using var held = await one.LockAsync("job", NoWait with { TimeToLive = TimeSpan.FromSeconds(3) });
        Assert.NotNull(held);

        // Waits longer than the lock lives.
        Assert.Null(await other.LockAsync("job", new() { Wait = TimeSpan.FromSeconds(4.5) }));
        Assert.True(held.IsHeld);
    }

    [Fact]
    public async Task A_lock_that_is_not_renewed_is_lost_in_time_and_its_fence_refuses()
    {
        var sheet = NewSheet();
        await using var one = await Connect(fixture.Node, sheet);
        await using var other = await Connect(fixture.Node, sheet);
        await using var held = await one.LockAsync("job", NoWait with { TimeToLive = TimeSpan.FromSeconds(3), AutoRenew = false });
        Assert.NotNull(held);
        await one.SetAsync("result", 1, new() { Fence = held.Fence });

        await using var next = await other.LockAsync("job");

        Assert.NotNull(next);
        await Eventually.Until("the first knows", () => !held.IsHeld);
        var refused = await Assert.ThrowsAsync<AdvoCacheException>(() => one.SetAsync("result", 2, new() { Fence = held.Fence }));
        Assert.Equal(ErrorCode.StaleFence, refused.Code);
        Assert.Equal(1, one.Get<int>("result"));
    }

    [Fact]
    public async Task A_lock_that_is_left_to_run_out_gives_its_connection_back()
    {
        await using var client = await Connect(fixture.Node, NewSheet());

        Assert.NotNull(await client.LockAsync("once a second", new() { TimeToLive = TimeSpan.FromSeconds(1), AutoRenew = false }));

        await Eventually.Until("only the client is connected", async () => await fixture.Node.Status() is { Sessions: 1 });
    }

    [Fact]
    public async Task A_long_wait_is_for_holders_and_not_for_a_cluster_that_is_away()
    {
        var options = OptionsFor([fixture.Node], NewSheet()) with { Nodes = [new($"ws://127.0.0.1:{FreePorts.Take()}/ws")], RequestTimeout = TimeSpan.FromMilliseconds(300) };
        await using var client = AdvoCacheClient.Start(options);

        var failure = await Assert.ThrowsAsync<AdvoCacheException>(() => client.LockAsync("job", new() { Wait = TimeSpan.FromDays(1) }).WaitAsync(Eventually.DefaultTimeout));

        Assert.Equal(ErrorCode.Unavailable, failure.Code);
    }

    [Fact]
    public async Task Who_hears_that_a_lock_is_lost_may_dispose_it()
    {
        await using var client = await Connect(fixture.Node, NewSheet());
        var held = await client.LockAsync("l", new() { TimeToLive = TimeSpan.FromSeconds(1), AutoRenew = false });
        Assert.NotNull(held);
        var disposed = new TaskCompletionSource();
        await using var told = held.Lost.Register(() =>
        {
            held.DisposeAsync().AsTask().Wait();
            disposed.SetResult();
        });
        await disposed.Task.WaitAsync(TimeSpan.FromSeconds(30));
    }
}
