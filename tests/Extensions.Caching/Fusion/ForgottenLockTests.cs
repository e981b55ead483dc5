using System.Runtime.CompilerServices;
using AdvoCache.Extensions.FusionCache;
using AdvoCache.Tests.Extensions.Caching.Nodes;
using AdvoCache.Tests.Support;
using ZiggyCreatures.Caching.Fusion;

namespace AdvoCache.Tests.Extensions.Caching.Fusion;

/// <summary>FusionCache does not free a lock when something fails between the end of its factory and the release. Its key must not stay blocked.</summary>
[Collection(NodeCollection.Name)]
public sealed class ForgottenLockTests(NodeFixture fixture) : TwoFusionProcesses(fixture)
{
    private static readonly string TooLarge = new('x', FusionProcess.MaxValueBytes + 1);

    /// <summary>The second level refuses an expiration that is not in the future.</summary>
    private static readonly FusionCacheEntryOptions Expired = new() { DistributedCacheDuration = TimeSpan.FromTicks(1), ReThrowDistributedCacheExceptions = true };

    [Fact]
    public async Task A_value_that_is_too_large_for_the_second_level_blocks_nobody()
    {
        await AssertBlocksNobodyAsync(static async cache => Assert.Equal(TooLarge, await cache.GetOrSetAsync<string>("k", static _ => Task.FromResult(TooLarge))));
    }

    [Fact]
    public async Task A_value_that_cannot_be_serialized_blocks_nobody()
    {
        await AssertBlocksNobodyAsync(static cache => Assert.ThrowsAsync<FusionCacheSerializationException>(async () => await cache.GetOrSetAsync("k", double.NaN)));
    }

    [Fact]
    public async Task A_value_that_is_refused_before_it_is_sent_blocks_nobody()
    {
        await AssertBlocksNobodyAsync(static cache => Assert.ThrowsAsync<FusionCacheDistributedCacheException>(async () => await cache.GetOrSetAsync("k", "mine", Expired)));
    }

    [Fact]
    public async Task A_value_that_is_made_while_the_circuit_breaker_is_open_blocks_nobody()
    {
        await AssertBlocksNobodyAsync(static async cache =>
        {
            await Assert.ThrowsAsync<FusionCacheDistributedCacheException>(async () => await cache.SetAsync("opens", "mine", Expired));
            await cache.GetOrSetAsync("k", "mine");
        });
    }

    [Fact]
    public async Task A_lock_is_kept_while_its_value_is_written_in_the_background()
    {
        await using var node = await RelayedNode.StartAsync();
        await using var slow = await FusionProcess.StartAsync(NodeFixture.OptionsFor(node.Relayed, Sheet));
        await using var other = await FusionProcess.StartAsync(NodeFixture.OptionsFor(node.Direct, Sheet));
        await slow.Cache.GetOrSetAsync<string>("k", MakeAsync, static options => options.AllowBackgroundDistributedCacheOperations = true);
        var name = Assert.Single(await other.Client.LocksAsync()).Name;

        await using var taken = await other.Client.LockAsync(name, new() { Wait = TimeSpan.FromMilliseconds(200) });
        node.Relay.LetGo();

        Assert.Null(taken);

        Task<string> MakeAsync(CancellationToken token)
        {
            node.Relay.HoldUp();
            return Task.FromResult("mine");
        }
    }

    [Fact]
    public async Task A_lock_that_nobody_has_any_more_is_freed()
    {
        var (locker, others) = (new AdvoCacheDistributedLocker(One.Client), new AdvoCacheDistributedLocker(Other.Client));
        await ForgetAsync(locker);

        await Eventually.Until("another gets it", async () =>
        {
            GC.Collect();
            GC.WaitForPendingFinalizers();
            return await AcquireAsync(others, TimeSpan.Zero) is not null;
        });
    }

    [Fact]
    public async Task A_lock_that_is_never_freed_ends_all_the_same()
    {
        var forgetful = new AdvoCacheDistributedLocker(One.Client, new() { MaxLockDuration = TimeSpan.FromMilliseconds(200) });
        var kept = await AcquireAsync(forgetful, Eventually.DefaultTimeout);
        Assert.NotNull(kept);

        await Eventually.Until("another gets it", async () => await AcquireAsync(new(Other.Client), TimeSpan.Zero) is not null);

        GC.KeepAlive(kept);
    }

    private async Task AssertBlocksNobodyAsync(Func<IFusionCache, Task> miss)
    {
        // A lock that is watched is not freed by the garbage collector.
        await using var forgetful = await FusionProcess.StartAsync(NodeFixture.OptionsFor(Fixture.Node, Sheet), watch: static locker => new WatchedLocker(locker), configure: static options =>
        {
            options.DistributedCacheCircuitBreakerDuration = TimeSpan.FromHours(1);
            options.EnableSyncEventHandlersExecution = true;
        });

        await miss(forgetful.Cache);

        Assert.Equal("theirs", await Other.Cache.GetOrSetAsync("k", "theirs").AsTask().WaitAsync(Eventually.DefaultTimeout));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static async Task ForgetAsync(AdvoCacheDistributedLocker locker) => Assert.NotNull(await AcquireAsync(locker, Eventually.DefaultTimeout));

    private static async Task<object?> AcquireAsync(AdvoCacheDistributedLocker locker, TimeSpan timeout)
        => await locker.AcquireLockAsync("cache", "", "", "k", "lock", timeout, null, CancellationToken.None);
}
