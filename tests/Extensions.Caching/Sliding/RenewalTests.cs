using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using System.Text.Json;
using AdvoCache.Client;
using AdvoCache.Extensions.Caching;
using AdvoCache.Tests.Extensions.Caching.Contract;
using AdvoCache.Tests.Extensions.Caching.Nodes;
using AdvoCache.Tests.Support;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace AdvoCache.Tests.Extensions.Caching.Sliding;

[Collection(NodeCollection.Name)]
public sealed class RenewalTests : IDisposable
{
    /// <summary>So many answers in a row say that nothing more is on its way.</summary>
    private const int Rounds = 20;

    private static readonly byte[] Value = [1, 2, 3];
    private static readonly DistributedCacheEntryOptions Minute = new() { SlidingExpiration = TimeSpan.FromMinutes(1) };

    private readonly FakeTimeProvider _clock = new(WholeMilliseconds.Now);
    private readonly string _prefix = NodeFixture.NewName();
    private readonly NodeProcess _node;
    private readonly AdvoCacheClient _client;
    private readonly AdvoCacheClient _otherClient;
    private readonly AdvoCacheDistributedCache _cache;
    private readonly AdvoCacheDistributedCache _other;

    public RenewalTests(NodeFixture fixture)
    {
        (_node, _client, _otherClient) = (fixture.Node, fixture.One, fixture.Other);
        var options = new AdvoCacheDistributedCacheOptions { KeyPrefix = _prefix, Time = _clock };
        _cache = new(_client, options);
        _other = new(_otherClient, options);
    }

    private string Key => _prefix + "k";

    public void Dispose()
    {
        _cache.Dispose();
        _other.Dispose();
    }

    [Fact]
    public async Task An_early_use_is_told_at_the_end_of_the_first_quarter()
    {
        var start = Now();
        await _cache.SetAsync("k", Value, Minute);
        var version = await VersionAsync();
        _clock.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(Value, await _cache.GetAsync("k"));
        Assert.Equal(version, await VersionAsync());

        _clock.Advance(TimeSpan.FromSeconds(5));

        await Eventually.Until("the other has the new end", () => EndFor(_otherClient) == start + 70_000);
        _clock.Advance(TimeSpan.FromSeconds(50));
        Assert.Equal(Value, await _other.GetAsync("k"));
    }

    [Fact]
    public async Task Many_uses_make_one_write()
    {
        await _cache.SetAsync("k", Value, Minute);
        var end = EndFor(_client);
        _clock.Advance(TimeSpan.FromSeconds(20));
        for (var i = 0; i < 100; i++)
            Assert.Equal(Value, await _cache.GetAsync("k"));
        await Eventually.Until("the use is told", () => EndFor(_client) > end);
        var version = await VersionAsync();

        _clock.Advance(TimeSpan.FromSeconds(14));
        for (var i = 0; i < 100; i++)
            await _cache.RefreshAsync("k");

        for (var i = 0; i < Rounds; i++)
            Assert.Equal(version, await VersionAsync());
    }

    /// <summary>A session is read and written with every request.</summary>
    [Fact]
    public async Task A_value_that_is_overwritten_while_its_use_waits_costs_no_exception()
    {
        var isOfThisTest = new AsyncLocal<bool> { Value = true };
        var thrown = 0;
        AppDomain.CurrentDomain.FirstChanceException += Count;
        try
        {
            for (var i = 0; i < Rounds; i++)
            {
                await _cache.SetAsync("k", Value, Minute);
                _clock.Advance(TimeSpan.FromSeconds(1));
                Assert.Equal(Value, await _cache.GetAsync("k"));
            }
        }
        finally
        {
            AppDomain.CurrentDomain.FirstChanceException -= Count;
        }
        Assert.Equal(0, Volatile.Read(ref thrown));

        void Count(object? sender, FirstChanceExceptionEventArgs raised)
        {
            if (isOfThisTest.Value && raised.Exception is OperationCanceledException)
                Interlocked.Increment(ref thrown);
        }
    }

    [Fact]
    public async Task A_refresh_that_is_due_is_committed_when_it_returns()
    {
        var start = Now();
        await _cache.SetAsync("k", Value, Minute);
        _clock.Advance(TimeSpan.FromSeconds(15));

        await _cache.RefreshAsync("k");

        var known = await _otherClient.FetchAsync(Key);
        Assert.Equal(start + 75_000, End(known!.Json)); // It was set.
    }

    [Fact]
    public async Task What_was_removed_meanwhile_stays_away()
    {
        await _cache.SetAsync("k", Value, Minute);
        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(Value, await _cache.GetAsync("k"));
        await _otherClient.DeleteAsync(Key);

        _clock.Advance(TimeSpan.FromSeconds(15));

        for (var i = 0; i < Rounds; i++)
            Assert.Null(await _otherClient.FetchAsync(Key));
    }

    [Fact]
    public async Task What_was_overwritten_meanwhile_stays_so()
    {
        await _cache.SetAsync("k", Value, Minute);
        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(Value, await _cache.GetAsync("k"));
        await _other.SetAsync("k", [9], new() { AbsoluteExpirationRelativeToNow = TimeSpan.FromMinutes(5) });
        var version = await VersionAsync();

        _clock.Advance(TimeSpan.FromSeconds(15));

        for (var i = 0; i < Rounds; i++)
            Assert.Equal(version, await VersionAsync());
        Assert.Equal([9], await _other.GetAsync("k"));
    }

    /// <summary>Longer than any timer takes.</summary>
    [Fact]
    public async Task A_use_within_a_very_long_span_is_told()
    {
        var start = Now();
        await _cache.SetAsync("k", Value, new() { SlidingExpiration = TimeSpan.FromDays(400) });
        _clock.Advance(TimeSpan.FromDays(10));
        Assert.Equal(Value, await _cache.GetAsync("k"));

        _clock.Advance(TimeSpan.FromDays(91));

        await Eventually.Until("the other has the new end", () => EndFor(_otherClient) == start + (long)TimeSpan.FromDays(410).TotalMilliseconds);
    }

    [Fact]
    public async Task What_was_overwritten_is_kept_in_memory_by_nobody()
    {
        await _cache.SetAsync("k", Value, Minute);
        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(Value, await _cache.GetAsync("k"));
        var stored = Stored();
        await _cache.SetAsync("k", [9], Minute);

        await CollectedAsync(stored);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_use_counts_though_another_process_has_told_of_an_earlier_one_as_it_ended(bool endsToo)
    {
        var start = Now();
        await _cache.SetAsync("k", Value, Minute);
        await Eventually.Until("the other has it", () => EndFor(_otherClient) > 0);
        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(Value, await _other.GetAsync("k"));
        _clock.Advance(TimeSpan.FromSeconds(9));
        Assert.Equal(Value, await _cache.GetAsync("k"));
        var stored = Stored();
        await _other.DisposeAsync();

        await (endsToo ? _cache.DisposeAsync().AsTask() : CollectedAsync(stored));
        _clock.Advance(TimeSpan.FromSeconds(15));

        await Eventually.Until("the latest use counts", () => EndFor(_client) == start + 70_000);
    }

    [Fact]
    public async Task A_use_that_is_not_told_yet_keeps_the_next_value_of_its_key_alive()
    {
        var start = Now();
        using var cache = new AdvoCacheDistributedCache(_client, new AdvoCacheDistributedCacheOptions { KeyPrefix = _prefix, Time = new StalledTimers(_clock) });
        await cache.SetAsync("k", Value, Minute);
        await Eventually.Until("the other has it", () => EndFor(_otherClient) > 0);
        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(Value, await _other.GetAsync("k"));
        _clock.Advance(TimeSpan.FromSeconds(9));
        Assert.Equal(Value, await cache.GetAsync("k"));
        _clock.Advance(TimeSpan.FromSeconds(5));
        await Eventually.Until("the other has told of its use", () => EndFor(_client) == start + 61_000);

        _clock.Advance(TimeSpan.FromSeconds(50));

        Assert.Equal(Value, await cache.GetAsync("k"));
    }

    [Fact]
    public async Task A_reader_that_is_held_up_while_the_value_is_renewed_finds_it()
    {
        var time = new HeldUp(_clock);
        using var cache = new AdvoCacheDistributedCache(_client, new AdvoCacheDistributedCacheOptions { KeyPrefix = _prefix, Time = time });
        await cache.SetAsync("k", Value, Minute);
        time.Meanwhile = () =>
        {
            _clock.Advance(TimeSpan.FromSeconds(20));
            cache.Refresh("k");
            _clock.Advance(TimeSpan.FromSeconds(50));
        };

        Assert.Equal(Value, await cache.GetAsync("k"));
    }

    [Fact]
    public async Task A_newer_value_of_a_key_is_told_of_though_an_older_one_waits_for_its_quarter()
    {
        await _cache.SetAsync("k", Value, new() { SlidingExpiration = TimeSpan.FromHours(1) });
        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(Value, await _cache.GetAsync("k"));
        var start = Now();
        await _cache.SetAsync("k", [9], Minute);
        _clock.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal([9], await _cache.GetAsync("k"));

        _clock.Advance(TimeSpan.FromSeconds(5));

        await Eventually.Until("the other has the new end", () => EndFor(_otherClient) == start + 70_000);
    }

    [Fact]
    public async Task A_newer_value_of_a_key_is_told_of_though_a_reader_of_the_older_one_is_late()
    {
        var start = Now();
        var time = new HeldUp(_clock);
        using var cache = new AdvoCacheDistributedCache(_client, new AdvoCacheDistributedCacheOptions { KeyPrefix = _prefix, Time = time });
        await cache.SetAsync("k", Value, new() { SlidingExpiration = TimeSpan.FromHours(1) });
        time.Meanwhile = () =>
        {
            cache.Set("k", [9], Minute);
            _clock.Advance(TimeSpan.FromSeconds(10));
            Assert.Equal([9], cache.Get("k"));
        };
        Assert.Equal(Value, await cache.GetAsync("k"));
        for (var i = 0; i < Rounds; i++)
            await VersionAsync();

        _clock.Advance(TimeSpan.FromSeconds(5));

        await Eventually.Until("the other has the new end", () => EndFor(_otherClient) == start + 70_000);
    }

    [Fact]
    public async Task A_quarter_that_ends_while_its_timer_is_being_set_is_not_waited_for_again()
    {
        var start = Now();
        using var cache = new AdvoCacheDistributedCache(_client, new AdvoCacheDistributedCacheOptions { KeyPrefix = _prefix, Time = new LateTimers(_clock) });
        await cache.SetAsync("k", Value, Minute);
        _clock.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal(Value, await cache.GetAsync("k"));

        await Eventually.Until("the other has the new end", () => EndFor(_otherClient) == start + 70_000);
    }

    [Fact]
    public async Task The_latest_use_counts_whichever_process_tells_of_its_own_first()
    {
        var start = Now();
        await _cache.SetAsync("k", Value, Minute);
        await Eventually.Until("the other has it", () => EndFor(_otherClient) > 0);
        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(Value, await _cache.GetAsync("k"));
        _clock.Advance(TimeSpan.FromSeconds(13));
        Assert.Equal(Value, await _other.GetAsync("k"));

        // Both are due now, and one wins. The other's use comes with the next quarter at the latest.
        _clock.Advance(TimeSpan.FromSeconds(1));
        await Eventually.Until("one has told", () => EndFor(_client) > start + 60_000);
        _clock.Advance(TimeSpan.FromSeconds(15));

        await Eventually.Until("the latest use counts", () => EndFor(_client) == start + 74_000);
    }

    [Fact]
    public async Task A_renewal_never_shows_what_is_older()
    {
        await _cache.SetAsync("k", Value, Minute);
        _clock.Advance(TimeSpan.FromSeconds(20));
        for (byte i = 0; i < 100; i++)
        {
            await _cache.SetAsync("k", [i], Minute);
            _clock.Advance(TimeSpan.FromSeconds(20));
            Assert.True(await _cache.GetAsync("k") is [var found] && found == i); // begins to renew it
            await _cache.RemoveAsync("k");
            for (var look = 0; look < Rounds; look++)
            {
                Assert.Null(await _cache.GetAsync("k"));
                await Task.Yield();
            }
        }
    }

    [Fact]
    public async Task Uses_that_were_not_told_yet_are_when_the_process_ends()
    {
        var start = Now();
        await _cache.SetAsync("k", Value, Minute);
        _clock.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(Value, await _cache.GetAsync("k"));

        await _cache.DisposeAsync();

        await Eventually.Until("the other has the new end", () => EndFor(_otherClient) == start + 70_000);
    }

    /// <summary>As a health check asks for it, long after the sessions have asked for the cache.</summary>
    [Fact]
    public async Task A_container_that_ends_tells_of_uses_also_if_it_was_asked_for_the_client_later()
    {
        var options = NodeFixture.OptionsFor(_node, NodeFixture.NewName());
        await using var other = await AdvoCacheClient.ConnectAsync(options);
        var start = Now();
        await using (var services = new ServiceCollection().AddAdvoCacheDistributedCache(new() { Client = options, KeyPrefix = _prefix, Time = _clock }).BuildServiceProvider())
        {
            var cache = services.GetRequiredService<IDistributedCache>();
            await services.GetRequiredService<AdvoCacheClient>().WaitUntilLoadedAsync();
            await cache.SetAsync("k", Value, Minute);
            _clock.Advance(TimeSpan.FromSeconds(10));
            Assert.Equal(Value, await cache.GetAsync("k"));
        }

        await Eventually.Until("the other has the new end", () => EndFor(other) == start + 70_000);
    }

    [Fact]
    public async Task A_cache_with_its_own_client_does_not_ask_the_container_for_another()
    {
        await using var services = new ServiceCollection()
            .AddAdvoCacheDistributedCache(new() { Client = NodeFixture.OptionsFor(_node, NodeFixture.NewName()) })
            .AddSingleton<AdvoCacheClient>(static _ => throw new InvalidOperationException("Its cluster is down."))
            .BuildServiceProvider();

        await services.GetRequiredService<IDistributedCache>().SetAsync("k", Value, Minute);
    }

    [Fact]
    public async Task A_disposed_cache_still_reads_and_tells_of_no_use()
    {
        await _cache.SetAsync("k", Value, Minute);
        var version = await VersionAsync();
        _cache.Dispose();
        _cache.Dispose();
        _clock.Advance(TimeSpan.FromSeconds(20));

        Assert.Equal(Value, await _cache.GetAsync("k"));
        await _cache.RefreshAsync("k");
        Assert.Equal(version, await VersionAsync());
    }

    [Fact]
    public async Task A_use_that_could_not_be_told_is_told_later()
    {
        await using var node = await RelayedNode.StartAsync();
        // The short timeout is for the outage: a node that has just started may take longer to open its first sheet.
        await using var client = AdvoCacheClient.Start(NodeFixture.OptionsFor(node.Relayed, _prefix) with { RequestTimeout = TimeSpan.FromSeconds(2) });
        await client.WaitUntilLoadedAsync().WaitAsync(NodeProcess.ReadyTimeout);
        var time = new CountedTimers(_clock);
        await using var cache = new AdvoCacheDistributedCache(client, new() { KeyPrefix = _prefix, Time = time });
        await cache.SetAsync("k", Value, Minute);
        node.Relay.Cut();
        await Eventually.Until("requests fail at once", () => client.Lag > TimeSpan.FromSeconds(2));
        _clock.Advance(TimeSpan.FromSeconds(20));
        var used = Now();
        await cache.RefreshAsync("k");
        await cache.RefreshAsync("k");
        Assert.Equal(1, time.Timers);

        node.Relay.Mend();
        await Eventually.Until("it is back", () => client.State == ConnectionState.Connected);
        _clock.Advance(TimeSpan.FromSeconds(10));

        await Eventually.Until("it is renewed", () => EndFor(client) == used + 60_000);
    }

    [Fact]
    public async Task A_use_counts_though_a_removal_that_fails_hides_the_value_at_the_end_of_its_quarter()
    {
        await using var node = await RelayedNode.StartAsync();
        await using var client = AdvoCacheClient.Start(NodeFixture.OptionsFor(node.Relayed, _prefix) with { RequestTimeout = TimeSpan.FromSeconds(2) });
        await client.WaitUntilLoadedAsync().WaitAsync(NodeProcess.ReadyTimeout);
        using var cache = new AdvoCacheDistributedCache(client, new() { KeyPrefix = _prefix, Time = _clock });
        await cache.SetAsync("k", Value, Minute);
        _clock.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(Value, await cache.GetAsync("k"));
        node.Relay.Cut();
        await Eventually.Until("the client knows", () => client.State == ConnectionState.Reconnecting);

        var removal = cache.RemoveAsync("k");
        _clock.Advance(TimeSpan.FromSeconds(5));
        await Assert.ThrowsAsync<AdvoCacheException>(() => removal);

        _clock.Advance(TimeSpan.FromSeconds(50));
        Assert.Equal(Value, await cache.GetAsync("k"));
    }

    [Fact]
    public async Task A_use_that_can_never_be_told_is_not_tried_again()
    {
        var client = await AdvoCacheClient.ConnectAsync(NodeFixture.OptionsFor(_node, _prefix));
        var warnings = new CountedWarnings();
        using var cache = new AdvoCacheDistributedCache(client, new() { KeyPrefix = _prefix, Time = _clock }, warnings);
        await cache.SetAsync("k", Value, Minute);
        _clock.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(Value, await cache.GetAsync("k"));
        await client.DisposeAsync();

        for (var second = 0; second < 120; second++)
            _clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(1, warnings.Count);
    }

    private static Task CollectedAsync(WeakReference<byte[]> stored) => Eventually.Until("it is gone", () =>
    {
        GC.Collect();
        return !stored.TryGetTarget(out _);
    });

    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference<byte[]> Stored()
    {
        Assert.True(_client.TryGetRaw(Key, out var json));
        Assert.True(MemoryMarshal.TryGetArray(json, out var stored));
        return new(stored.Array!); // There is one.
    }

    private long Now() => _clock.GetUtcNow().ToUnixTimeMilliseconds();

    private async Task<long> VersionAsync() => (await _client.FetchAsync(Key))?.Version ?? 0;

    private long EndFor(AdvoCacheClient client) => client.TryGetRaw(Key, out var json) ? End(json) : 0;

    private static long End(ReadOnlyMemory<byte> json)
    {
        using var parsed = JsonDocument.Parse(json);
        return parsed.RootElement.GetProperty("expires").GetInt64();
    }

    /// <summary>Whoever asks for the time next is held up while something else happens.</summary>
    private sealed class HeldUp(FakeTimeProvider clock) : TimeProvider
    {
        internal Action? Meanwhile { get; set; }

        public override DateTimeOffset GetUtcNow()
        {
            (var meanwhile, Meanwhile) = (Meanwhile, null);
            meanwhile?.Invoke();
            return clock.GetUtcNow();
        }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) => clock.CreateTimer(callback, state, dueTime, period);
    }

    private sealed class CountedWarnings : ILogger<AdvoCacheDistributedCache>
    {
        internal int Count { get; private set; }

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) => Count++;
    }

    private sealed class CountedTimers(FakeTimeProvider clock) : TimeProvider
    {
        internal int Timers { get; private set; }

        public override DateTimeOffset GetUtcNow() => clock.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Timers++;
            return clock.CreateTimer(callback, state, dueTime, period);
        }
    }

    /// <summary>The thread that runs timers is held up for good.</summary>
    private sealed class StalledTimers(FakeTimeProvider clock) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => clock.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) => clock.CreateTimer(static _ => { }, state, dueTime, period);
    }

    /// <summary>Whoever sets a timer has been held up for as long as it meant to wait.</summary>
    private sealed class LateTimers(FakeTimeProvider clock) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => clock.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            clock.Advance(dueTime);
            return clock.CreateTimer(callback, state, dueTime, period);
        }
    }
}
