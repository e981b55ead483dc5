using System.Net;
using System.Net.WebSockets;
using System.Text;
using System.Text.Json;
using System.Threading.Channels;
using AdvoCache.Client;
using AdvoCache.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace AdvoCache.Tests.Client.Cluster;

/// <summary>A lock at a node that answers late or cannot renew it, such as one whose volume is full.</summary>
public sealed class LockRenewalTests : IAsyncDisposable
{
    private const string Granted = """{"success":true,"token":1}""";
    private const string Refused = """{"success":false,"error":"unavailable: the volume of this node's log is full","code":"unavailable"}""";

    private readonly HttpListener _node = new();
    private readonly Uri _address;
    private readonly Channel<TaskCompletionSource<string>> _renewals = Channel.CreateUnbounded<TaskCompletionSource<string>>();
    private readonly Task _serving;
    private Func<JsonElement, string> _answerOthers = static _ => Granted;

    public LockRenewalTests()
    {
        var port = FreePorts.Take();
        _address = new($"ws://127.0.0.1:{port}/ws");
        _node.Prefixes.Add($"http://127.0.0.1:{port}/");
        _node.Start();
        _serving = ServeAsync();
    }

    [Fact]
    public async Task A_lock_whose_renewal_is_refused_late_is_lost_when_its_time_is_over()
    {
        var time = new WatchedTime();
        await using var client = await ConnectAsync(time);
        await using var held = await LockAsync(client, time);

        await AnswerRenewalAsync(time, dueSeconds: 7, tookSeconds: 12, Refused);
        Assert.True(held.IsHeld);

        time.Advance(TimeSpan.FromSeconds(2));
        await Eventually.Until("the lock is lost", () => held.Lost.IsCancellationRequested);
    }

    [Theory]
    [InlineData(Granted, 0)]
    [InlineData(Refused, 1)]
    public async Task A_connection_with_a_renewal_in_doubt_serves_no_other_lock(string renewal, int expectedOpens)
    {
        var (time, opens) = (new WatchedTime(), 0);
        await using var client = await ConnectAsync(time);
        await using (await LockAsync(client, time))
            await AnswerRenewalAsync(time, dueSeconds: 7, tookSeconds: 0, renewal);
        _answerOthers = request =>
        {
            opens += request.Has("password") ? 1 : 0;
            return Granted;
        };

        await using var next = await client.LockAsync("next");

        Assert.Equal(expectedOpens, opens);
    }

    [Fact]
    public async Task A_lock_whose_renewal_is_refused_twice_is_renewed_before_its_time_is_over()
    {
        var time = new WatchedTime();
        await using var client = await ConnectAsync(time);
        await using var held = await LockAsync(client, time);
        await AnswerRenewalAsync(time, dueSeconds: 7, tookSeconds: 0, Refused);
        await AnswerRenewalAsync(time, dueSeconds: 7, tookSeconds: 3, Refused);

        await AnswerRenewalAsync(time, dueSeconds: 2, tookSeconds: 0, Granted);
        time.Advance(TimeSpan.FromSeconds(3));

        Assert.True(held.IsHeld);
    }

    [Fact]
    public async Task A_lock_is_not_held_beyond_its_time_although_no_thread_was_free_to_notice()
    {
        var time = new WatchedTime();
        await using var client = await ConnectAsync(time);
        await using var held = await LockAsync(client, time);

        time.Unnoticed = TimeSpan.FromSeconds(21);

        Assert.False(held.IsHeld);
    }

    [Fact]
    public async Task A_lock_whose_time_is_over_when_it_is_confirmed_is_asked_for_again()
    {
        var (time, asked) = (new WatchedTime(), 0);
        await using var client = await ConnectAsync(time);
        _answerOthers = request =>
        {
            if (request.Has("lock_ttl") && ++asked <= 2)
                time.Unnoticed += TimeSpan.FromSeconds(21);
            return Granted;
        };

        await using var held = await LockWhileTimePassesAsync(client, time);

        Assert.True(held?.IsHeld);
    }

    [Fact]
    public async Task Who_asks_again_ends_the_session_that_may_have_got_the_lock()
    {
        var time = new WatchedTime();
        await using var client = await ConnectAsync(time);
        List<string?> replaced = [];
        _answerOthers = request =>
        {
            if (!request.Has("sheet"))
                return replaced.Count == 1 ? Refused : Granted;
            replaced.Add(request.TryGetProperty("replaces", out var session) ? session.GetString() : null);
            return replaced.Count == 2 ? Refused : """{"success":true,"session":"a-1"}""";
        };

        await using var held = await LockWhileTimePassesAsync(client, time);

        Assert.Equal([null, "a-1", "a-1"], replaced);
    }

    public async ValueTask DisposeAsync()
    {
        _node.Close();
        await _serving;
    }

    /// <summary>For 21 seconds.</summary>
    private static async Task<HeldLock> LockAsync(AdvoCacheClient client, WatchedTime time)
    {
        var held = await client.LockAsync("job", new() { TimeToLive = TimeSpan.FromSeconds(21) });
        Assert.NotNull(held);
        await Eventually.Until("the renewal is planned", () => time.HasTimer(TimeSpan.FromSeconds(7)));
        return held;
    }

    /// <summary>For 21 seconds, through the pauses between attempts.</summary>
    private static async Task<HeldLock?> LockWhileTimePassesAsync(AdvoCacheClient client, WatchedTime time)
    {
        var locking = client.LockAsync("job", new() { TimeToLive = TimeSpan.FromSeconds(21), Wait = TimeSpan.FromHours(1) });
        await Eventually.Until("it has an answer", () =>
        {
            time.Advance(TimeSpan.FromMilliseconds(10));
            return locking.IsCompleted;
        });
        return await locking;
    }

    private Task<AdvoCacheClient> ConnectAsync(WatchedTime time)
        => AdvoCacheClient.ConnectAsync(new() { Nodes = [_address], Sheet = "s", Password = "p", LocalCopy = false, Time = time });

    private async Task AnswerRenewalAsync(WatchedTime time, int dueSeconds, int tookSeconds, string answer)
    {
        time.Advance(TimeSpan.FromSeconds(dueSeconds));
        var renewal = await _renewals.Reader.ReadAsync().AsTask().WaitAsync(Eventually.DefaultTimeout);
        time.Advance(TimeSpan.FromSeconds(tookSeconds));
        var timers = time.Timers;
        renewal.SetResult(answer);
        await Eventually.Until("the next is planned", () => time.Timers > timers);
    }

    private async Task ServeAsync()
    {
        try
        {
            while (true)
                _ = AnswerAsync((await (await _node.GetContextAsync()).AcceptWebSocketAsync(subProtocol: null)).WebSocket);
        }
        catch (Exception closed) when (closed is HttpListenerException or ObjectDisposedException)
        {
            // The test is over.
        }
    }

    private async Task AnswerAsync(WebSocket socket)
    {
        var buffer = new byte[1024];
        while (await socket.ReceiveAsync(buffer, CancellationToken.None) is { MessageType: WebSocketMessageType.Text } part)
        {
            using var request = JsonDocument.Parse(buffer.AsMemory(0, part.Count));
            await socket.SendAsync(Encoding.UTF8.GetBytes(await ReplyTo(request.RootElement)), WebSocketMessageType.Text, endOfMessage: true, CancellationToken.None);
        }
        await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, CancellationToken.None);
    }

    private async Task<string> ReplyTo(JsonElement request)
    {
        if (!request.Has("if_token"))
            return _answerOthers(request);
        var answer = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        await _renewals.Writer.WriteAsync(answer);
        return await answer.Task;
    }

    /// <summary>Time that stands still, and tells what is planned.</summary>
    private sealed class WatchedTime : FakeTimeProvider
    {
        private readonly List<TimeSpan> _timers = [];

        internal int Timers
        {
            get
            {
                lock (_timers)
                    return _timers.Count;
            }
        }

        /// <summary>Time that has passed without any timer's noticing.</summary>
        internal TimeSpan Unnoticed { get; set; }

        public override long GetTimestamp() => base.GetTimestamp() + Unnoticed.Ticks;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            lock (_timers)
                _timers.Add(dueTime);
            return timer;
        }

        internal bool HasTimer(TimeSpan dueTime)
        {
            lock (_timers)
                return _timers.Contains(dueTime);
        }
    }
}
