using AdvoCache.Client;
using AdvoCache.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace AdvoCache.Tests.Client.Cluster;

public sealed class GetOrCreateTests(SingleNodeFixture fixture) : ClientTest, IClassFixture<SingleNodeFixture>
{
    [Fact]
    public async Task Many_callers_on_many_clients_make_one_value()
    {
        var sheet = NewSheet();
        var clients = await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => Connect(fixture.Node, sheet)));
        var made = 0;

        var values = await Task.WhenAll(clients.SelectMany(client => Enumerable.Range(0, 5).Select(_ => client.GetOrCreateAsync("report", async token =>
        {
            Interlocked.Increment(ref made);
            await Task.Yield();
            return "value";
        }))));

        Assert.All(values, static value => Assert.Equal("value", value));
        Assert.Equal(1, made);
        foreach (var client in clients)
            await client.DisposeAsync();
    }

    [Fact]
    public async Task A_sheet_without_room_for_a_lock_still_gets_its_value()
    {
        var sheet = NewSheet();
        await using var client = await Connect(fixture.Node, sheet);
        await using var holder = await TestClient.Open(fixture.Node, sheet, "secret");
        await holder.Pipeline(65_536, static number => new { action = "lock", key = $"{number}", lock_ttl = 600 }, static (_, _) => { });
        Assert.Equal("quota_exceeded", (await holder.Lock("one more")).Text("code"));

        Assert.Equal("made", await client.GetOrCreateAsync("k", static _ => Task.FromResult("made")));

        Assert.Equal("made", (await holder.Get("k")).Text("value"));
    }

    [Fact]
    public async Task Callers_that_have_waited_for_the_cluster_in_vain_share_one_value()
    {
        await using var client = AdvoCacheClient.Start(OptionsFor([], NewSheet()) with { Nodes = [new($"ws://127.0.0.1:{FreePorts.Take()}/ws")] });
        var made = 0;

        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => client.GetOrCreateAsync("k", MakeSlowly, new() { WaitForOthers = TimeSpan.FromSeconds(3) })));

        Assert.Equal(1, made);

        async Task<int> MakeSlowly(CancellationToken token)
        {
            await Task.Delay(100, token);
            return Interlocked.Increment(ref made);
        }
    }

    [Fact]
    public async Task Jitter_leaves_every_value_its_time_as_a_stale_one()
    {
        await using var client = await Connect(fixture.Node, NewSheet());
        var how = new CreateOptions { TimeToLive = TimeSpan.FromDays(1), StaleFor = TimeSpan.FromMinutes(10) };
        var lives = new HashSet<int>();
        for (var key = 0; key < 10; key++)
        {
            await client.GetOrCreateAsync($"{key}", static _ => Task.FromResult(1), how);
            var (value, mark) = (await MinutesOf($"{key}"), await MinutesOf($"{key}\0fresh"));
            Assert.InRange(value - mark, 9, 11);
            lives.Add((int)mark);
        }
        Assert.True(lives.Count > 2);

        async Task<double> MinutesOf(string key) => (await client.FetchAsync(key))?.TimeToLive.TotalMinutes ?? 0;
    }

    /// <summary>Its maker is mostly still freeing the lock then.</summary>
    [Fact]
    public async Task What_was_deleted_right_after_it_was_made_is_made_anew()
    {
        await using var client = await Connect(fixture.Node, NewSheet());
        foreach (var key in Enumerable.Range(0, 20).Select(static number => $"k{number}"))
        {
            var making = client.GetOrCreateAsync(key, static _ => Task.FromResult("old"));
            await client.GetOrCreateAsync(key, static _ => Task.FromResult("old"));
            await client.DeleteAsync(key);

            Assert.Equal("new", await client.GetOrCreateAsync(key, static _ => Task.FromResult("new")));
            await making;
        }
    }

    /// <summary>Mostly the local copy never shows that value: the delete lies over it.</summary>
    [Fact]
    public async Task What_was_deleted_while_it_was_on_its_way_is_not_given_out_afterwards()
    {
        await using var client = await Connect(fixture.Node, NewSheet());
        foreach (var key in Enumerable.Range(0, 20).Select(static number => $"k{number}"))
        {
            var factory = new HeldFactory();
            var making = client.GetOrCreateAsync(key, factory.MakeAsync);
            await factory.Begun;
            await Task.Run(() =>
            {
                factory.End.SetResult("old");
                return client.DeleteAsync(key);
            });

            var value = await client.GetOrCreateAsync(key, static _ => Task.FromResult("new"));

            Assert.Equal($"\"{value}\"", Text(await client.FetchAsync(key)));
            await making;
        }
    }

    [Fact]
    public async Task Who_waits_for_the_lock_takes_a_value_though_an_earlier_one_has_come_and_gone()
    {
        await using var client = await Connect(fixture.Node, NewSheet());
        await using var others = await client.LockAsync("\0create:k");
        var writes = Task.WhenAll(client.SetAsync("k", "gone"), client.DeleteAsync("k"));
        var waiting = client.GetOrCreateAsync("k", static _ => Task.FromResult("made"));
        await writes;
        Assert.Null(await client.FetchAsync("k"));

        await client.SetAsync("k", "set");

        Assert.Equal("set", await waiting.WaitAsync(Eventually.DefaultTimeout));
    }

    /// <summary>It would be given some day, and renewed for nobody.</summary>
    [Fact]
    public async Task A_caller_that_fails_for_want_of_a_connection_stops_asking_for_the_lock()
    {
        await using var node = await RelayedNode.StartAsync();
        await using var client = await AdvoCacheClient.ConnectAsync(OptionsFor([], NewSheet()) with { Nodes = [node.Relayed], DisconnectedReads = DisconnectedReads.Fail });
        await using var others = await client.LockAsync("\0create:k");
        using var requests = new LockRequests();
        var waiting = client.GetOrCreateAsync("k", static _ => Task.FromResult("made"));
        node.Relay.Cut();
        await Eventually.Until("the client knows", () => client.State != ConnectionState.Connected);

        var setting = client.SetAsync("k", "set");

        await Assert.ThrowsAsync<AdvoCacheException>(() => waiting);
        Assert.True(Assert.Single(requests.Begun).IsStopped);
        node.Relay.Mend();
        await setting;
    }

    [Fact]
    public async Task A_refresh_that_fails_is_tried_again_only_after_a_pause()
    {
        var (time, calls) = (new FakeTimeProvider(), 0);
        await using var client = await AdvoCacheClient.ConnectAsync(OptionsFor([fixture.Node], NewSheet()) with { Time = time });
        await client.SetAsync("k", "stale");
        await Eventually.Until("it has failed", async () => await Read() == "stale" && Volatile.Read(ref calls) > 0);

        for (var read = 0; read < 300; read++)
            await Task.WhenAll(Read(), client.SetAsync("beside", read));

        Assert.Equal(1, calls);
        await Eventually.Until("it is made anew", async () =>
        {
            time.Advance(TimeSpan.FromMilliseconds(100));
            return await Read() == "new";
        });

        Task<string?> Read() => client.GetOrCreateAsync(
            "k",
            _ => Interlocked.Increment(ref calls) == 1 ? throw new IOException("no database") : Task.FromResult("new"),
            new() { TimeToLive = TimeSpan.FromMinutes(1), StaleFor = TimeSpan.FromMinutes(1) });
    }

    [Fact]
    public async Task While_another_makes_a_stale_value_anew_its_lock_is_asked_for_once_a_second()
    {
        var time = new FakeTimeProvider();
        await using var client = await AdvoCacheClient.ConnectAsync(OptionsFor([fixture.Node], NewSheet()) with { Time = time });
        await client.SetAsync("k", "stale");
        var others = await client.LockAsync("\0create:k");
        Assert.NotNull(others);
        using var requests = new LockRequests();

        for (var read = 0; read < 300; read++)
            await Task.WhenAll(Read(), client.SetAsync("beside", read));

        Assert.Single(requests.Begun);
        await others.DisposeAsync();
        await Eventually.Until("it is made anew", async () =>
        {
            time.Advance(TimeSpan.FromMilliseconds(100));
            return await Read() == "new";
        });

        Task<string?> Read() => client.GetOrCreateAsync("k", static _ => Task.FromResult("new"), new() { TimeToLive = TimeSpan.FromMinutes(1), StaleFor = TimeSpan.FromMinutes(1) });
    }

    [Fact]
    public async Task Null_is_kept_too()
    {
        await using var client = await Connect(fixture.Node, NewSheet());
        var made = 0;
        for (var i = 0; i < 3; i++)
        {
            Assert.Null(await client.GetOrCreateAsync<string?>("nobody", token =>
            {
                made++;
                return Task.FromResult<string?>(null);
            }));
        }

        Assert.Equal(1, made);
        Assert.True(client.IsNull("nobody"));
    }

    [Fact]
    public async Task A_value_of_another_type_fails_the_task_and_not_the_call()
    {
        await using var client = await Connect(fixture.Node, NewSheet());
        await client.SetAsync("k", "text");
        var reading = client.GetOrCreateAsync("k", static _ => Task.FromResult(1));
        await Assert.ThrowsAsync<System.Text.Json.JsonException>(() => reading);
    }

    [Fact]
    public async Task A_factory_that_fails_leaves_the_key_to_the_next()
    {
        await using var client = await Connect(fixture.Node, NewSheet());

        await Assert.ThrowsAsync<InvalidDataException>(() => client.GetOrCreateAsync<string>("k", static _ => throw new InvalidDataException()));

        Assert.Equal("ok", await client.GetOrCreateAsync("k", static _ => Task.FromResult<string?>("ok")));
    }

    /// <summary>The last is how an <see cref="HttpClient"/> times out.</summary>
    [Theory]
    [InlineData(typeof(InvalidDataException))]
    [InlineData(typeof(TimeoutException))]
    [InlineData(typeof(TaskCanceledException))]
    public async Task Who_waits_for_a_factory_that_fails_hears_of_it(Type failure)
    {
        await using var client = await Connect(fixture.Node, NewSheet());
        var gate = new TaskCompletionSource();
        var made = 0;

        var callers = Enumerable.Range(0, 10).Select(_ => client.GetOrCreateAsync<string>("k", async _ =>
        {
            Interlocked.Increment(ref made);
            await gate.Task;
            throw Assert.IsAssignableFrom<Exception>(Activator.CreateInstance(failure));
        })).ToArray();
        gate.SetResult();

        foreach (var caller in callers)
            await Assert.ThrowsAsync(failure, () => caller);
        Assert.Equal(1, made);
    }

    [Fact]
    public async Task Who_waits_for_a_caller_that_is_cancelled_makes_the_value_himself()
    {
        await using var client = await Connect(fixture.Node, NewSheet());
        using var ending = new CancellationTokenSource();
        var factory = new HeldFactory();
        var cancelled = client.GetOrCreateAsync("k", factory.MakeAsync, token: ending.Token);
        await factory.Begun;
        var waiting = client.GetOrCreateAsync("k", static _ => Task.FromResult("mine"));

        await ending.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        Assert.Equal("mine", await waiting);
    }

    /// <summary>The factory may have read the database before that.</summary>
    [Fact]
    public async Task What_is_set_while_the_factory_runs_is_kept()
    {
        var sheet = NewSheet();
        await using var client = await Connect(fixture.Node, sheet);
        await using var other = await Connect(fixture.Node, sheet);

        var value = await client.GetOrCreateAsync("k", async token =>
        {
            await other.SetAsync("k", "newer", token: token);
            return (string?)"older";
        });

        Assert.Equal("newer", value);
        Assert.Equal("\"newer\"", Text(await other.FetchAsync("k")));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task What_happens_to_a_stale_value_while_it_is_made_anew_is_kept(bool isDeleted)
    {
        var sheet = NewSheet();
        await using var client = await Connect(fixture.Node, sheet);
        await using var other = await Connect(fixture.Node, sheet);
        var options = new CreateOptions { TimeToLive = TimeSpan.FromMinutes(1), StaleFor = TimeSpan.FromMinutes(1) };
        await other.SetAsync("k", "stale");
        await Eventually.Until("it is heard", () => client.GetString("k") == "stale");
        var made = new TaskCompletionSource();

        Assert.Equal("stale", await client.GetOrCreateAsync("k", async token =>
        {
            await (isDeleted ? other.DeleteAsync("k", token: token) : other.SetAsync("k", "newer", token: token));
            made.SetResult();
            return (string?)"older";
        }, options));
        await made.Task;
        // The lock of its creation is free when all is done.
        await using var done = await other.LockAsync("\u0000create:k");

        Assert.NotNull(done);
        Assert.Equal(isDeleted ? null : "\"newer\"", Text(await other.FetchAsync("k")));
    }

    private static string? Text(ServerValue? value) => value is null ? null : System.Text.Encoding.UTF8.GetString(value.Json.Span);

    /// <summary>With the mark first, an old value would count as fresh for whoever sees the mark alone.</summary>
    [Fact]
    public async Task The_mark_of_freshness_comes_behind_the_value()
    {
        var sheet = NewSheet();
        await using var client = await Connect(fixture.Node, sheet);
        await using var other = await Connect(fixture.Node, sheet);
        var heard = new System.Collections.Concurrent.ConcurrentQueue<string>();
        other.Changed += (_, change) => heard.Enqueue(change.Key);

        await client.GetOrCreateAsync("k", static _ => Task.FromResult<string?>("1"), new() { TimeToLive = TimeSpan.FromMinutes(1), StaleFor = TimeSpan.FromMinutes(1) });

        await Eventually.Until("both are heard", () => heard.Count == 2);
        Assert.Equal(["k", "k\u0000fresh"], heard);
    }

    [Fact]
    public async Task A_stale_value_is_given_out_while_a_new_one_is_made()
    {
        await using var client = await Connect(fixture.Node, NewSheet());
        var options = new CreateOptions { TimeToLive = TimeSpan.FromSeconds(1), StaleFor = TimeSpan.FromMinutes(1), Jitter = false };
        var made = 0;
        var gate = new TaskCompletionSource();
        Assert.Equal("1", await Get());
        await Eventually.Until("the first is stale", () => client.Count == 1);

        Assert.Equal("1", await Get());
        gate.SetResult();
        await Eventually.Until("the second is there", () => client.GetString("k") == "2");
        Assert.Equal(2, made);

        Task<string?> Get() => client.GetOrCreateAsync(
            "k",
            async _ =>
            {
                if (Interlocked.Increment(ref made) > 1)
                    await gate.Task;
                return (string?)$"{made}";
            },
            options);
    }

    [Fact]
    public async Task A_factory_that_hangs_keeps_nobody_waiting_for_longer_than_he_wants()
    {
        await using var client = await Connect(fixture.Node, NewSheet());
        var factory = new HeldFactory();
        var hanging = client.GetOrCreateAsync("k", factory.MakeAsync);
        await factory.Begun;
        var patient = client.GetOrCreateAsync<string>("k", static _ => throw new InvalidOperationException("It is there."));

        Assert.Equal("mine", await client.GetOrCreateAsync("k", static _ => Task.FromResult("mine"), new() { WaitForOthers = TimeSpan.FromMilliseconds(200) }));
        Assert.Equal("mine", await patient);

        factory.End.SetResult("late");
        Assert.Equal("mine", await hanging);
    }

    [Fact]
    public async Task A_factory_that_hangs_is_not_waited_for_again_once_another_has_made_the_value()
    {
        await using var client = await Connect(fixture.Node, NewSheet());
        var factory = new HeldFactory();
        var hanging = client.GetOrCreateAsync("k", factory.MakeAsync);
        await factory.Begun;
        await client.GetOrCreateAsync("k", static _ => Task.FromResult("first"), new() { WaitForOthers = TimeSpan.Zero });
        await Eventually.Until("the lock is free", async () => (await client.LocksAsync()).Count == 0);
        await client.DeleteAsync("k");

        Assert.Equal("second", await client.GetOrCreateAsync("k", static _ => Task.FromResult("second")).WaitAsync(TimeSpan.FromSeconds(10)));

        await client.DeleteAsync("k");
        factory.End.SetResult("late");
        Assert.Equal("late", await hanging);
        Assert.Null(await client.FetchAsync("k"));
    }

    [Fact]
    public async Task A_refresh_that_hangs_keeps_the_others_from_it_for_a_while_only()
    {
        var sheet = NewSheet();
        await using var client = await Connect(fixture.Node, sheet);
        await using var other = await Connect(fixture.Node, sheet);
        await client.SetAsync("k", "stale");
        await Eventually.Until("the other has it", () => other.Has("k"));
        var how = new CreateOptions { TimeToLive = TimeSpan.FromMinutes(1), StaleFor = TimeSpan.FromMinutes(10), WaitForOthers = TimeSpan.Zero, LockTimeToLive = TimeSpan.FromSeconds(1) };

        Assert.Equal("stale", await client.GetOrCreateAsync("k", static _ => new TaskCompletionSource<string>().Task, how));

        await Eventually.Until("the other makes it", async () => await other.GetOrCreateAsync("k", static _ => Task.FromResult("fresh"), how) == "fresh");
    }

    /// <summary>As the first request to a service that has just started does.</summary>
    [Fact]
    public async Task What_is_in_the_sheet_is_not_made_anew_while_the_sheet_is_loading()
    {
        var sheet = NewSheet();
        await using var client = await Connect(fixture.Node, sheet);
        await client.SetAsync("large", new string('x', 6_000_000));
        await client.SetAsync("k", "there");

        for (var i = 0; i < 10; i++)
        {
            await using var started = AdvoCacheClient.Start(OptionsFor([fixture.Node], sheet));
            Assert.Equal("there", await started.GetOrCreateAsync("k", static _ => Task.FromResult("made")));
        }
    }

    /// <summary>A cache that is away must not take its users with it.</summary>
    [Fact]
    public async Task Without_a_cluster_one_factory_of_the_process_makes_a_value_that_is_not_kept()
    {
        await using var node = await RelayedNode.StartAsync();
        var options = OptionsFor([], NewSheet()) with { Nodes = [node.Relayed] };
        await using var client = await AdvoCacheClient.ConnectAsync(options);
        var gate = new TaskCompletionSource();
        var made = 0;
        node.Relay.Cut();
        await Eventually.Until("the client knows", () => client.State != ConnectionState.Connected);

        var how = new CreateOptions { WaitForOthers = TimeSpan.FromMilliseconds(100) };
        var first = client.GetOrCreateAsync("k", Make, how);
        var others = Enumerable.Range(0, 10).Select(_ => client.GetOrCreateAsync("k", Make, new())).ToArray();
        gate.SetResult();

        Assert.Equal(1, await first);
        Assert.All(await Task.WhenAll(others), static value => Assert.Equal(1, value));
        Assert.False(client.TryGetRaw("k", out _));

        node.Relay.Mend();
        await Eventually.Until("it is back", () => client.State == ConnectionState.Connected);
        Assert.Equal(2, await client.GetOrCreateAsync("k", Make));
        Assert.Equal(2, client.Get<int>("k"));

        async Task<int> Make(CancellationToken token)
        {
            await gate.Task;
            return ++made;
        }
    }

    /// <summary>A factory that ends when the test says so.</summary>
    private sealed class HeldFactory
    {
        private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal Task Begun => _begun.Task;

        internal TaskCompletionSource<string> End { get; } = new();

        internal Task<string> MakeAsync(CancellationToken token)
        {
            _begun.SetResult();
            return End.Task.WaitAsync(token);
        }
    }
}
