using AdvoCache.Client.NearCaching;
using AdvoCache.Client.Sessions;
using AdvoCache.Client.Wire;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace AdvoCache.Client;

/// <summary>
/// A sheet with a local copy that follows every change. Reads are local; writes show locally at once and settle to the order of the
/// cluster's log. One client serves a whole process: all members may be called from any thread.
/// </summary>
public sealed partial class AdvoCacheClient : IAsyncDisposable, IDisposable
{
    /// <summary>The grain of timeouts and of touches.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    private readonly AdvoCacheClientOptions _options;
    private readonly ILogger _logger;
    private readonly NearCache _cache = new();
    private readonly RequestQueue _requests;
    private readonly SheetSession _session;
    private readonly ClientMetrics _metrics;
    private readonly TouchedKeys _touched = new();
    private readonly Notifier<KeyChange> _changes;
    private readonly Notifier<ConnectionState> _states;
    private readonly Serializer _serializer;
    private readonly CancellationTokenSource _closing = new();
    private readonly bool _mayNotRead;
    private Task _running = Task.CompletedTask;
    private Task _housekeeping = Task.CompletedTask;
    private int _isClosed;

    private AdvoCacheClient(AdvoCacheClientOptions options, ILogger? logger)
    {
        options.Validate();
        _options = options;
        _logger = logger ?? NullLogger.Instance;
        _serializer = new(options.Json);
        _mayNotRead = !options.LocalCopy || options.DisconnectedReads == DisconnectedReads.Fail;
        _requests = new(options.MaxPendingRequests, options.MaxPendingBytes, options.Time);
        _lockConnections = new(options.Time);
        _metrics = new(options.Sheet, () => _cache.Count, () => _requests.Count, () => Lag.TotalSeconds);
        _changes = new(_logger);
        _states = new(_logger);
        _session = new(options, _cache, _requests, _metrics, _logger) { StateChanged = state => _states.Tell(this, state) };
        _cache.Changed = (key, entry) => _changes.Tell(this, new(key, entry?.Json, entry?.IsNull ?? false));
    }

    /// <summary>
    /// Told of every change of the local copy, one's own included, on threads of the pool. Each handler hears them one after the other, in order; several handlers run beside each other. What a slow
    /// one has not heard yet is kept for it in memory.
    /// </summary>
    public event Action<AdvoCacheClient, KeyChange>? Changed
    {
        add => _changes.Add(value);
        remove => _changes.Remove(value);
    }

    /// <summary>Told of every change of <see cref="State"/>, on a thread of the pool.</summary>
    public event Action<AdvoCacheClient, ConnectionState>? StateChanged
    {
        add => _states.Add(value);
        remove => _states.Remove(value);
    }

    /// <summary>How the client stands to the cluster.</summary>
    public ConnectionState State => _session.State;

    /// <summary>For how long the client has heard nothing; zero while it is connected.</summary>
    public TimeSpan Lag => _session.Lag;

    /// <summary>The greatest log index that the client has heard of: its copy is that of the log there, own writes on their way aside. No answered write of its own has a greater one.</summary>
    public long LastIndex => _session.Heard.Index;

    /// <summary>The nodes that the client knows: those that it was given, and those that it was told of.</summary>
    public IReadOnlyList<Uri> Nodes => _session.Nodes;

    /// <summary>The nodes of the cluster by the names that they have for clients, as told when the client connected; none before the first time.</summary>
    public IReadOnlyList<string> ClusterNodes => _session.At?.Nodes ?? [];

    /// <summary>The node that the client is or was last connected to, by the name it has for clients; null before the first.</summary>
    public string? Node => _session.At?.Node;

    /// <summary>The node that led the cluster when the client connected; null when there was none.</summary>
    public string? Leader => _session.At?.Leader;

    /// <summary>Connects and loads the sheet.</summary>
    /// <param name="options">Where, and how.</param>
    /// <param name="logger">Where to log; null: nowhere.</param>
    /// <param name="token">Ends the attempts.</param>
    /// <exception cref="AdvoCacheException">The password is wrong, or no node answered within <see cref="AdvoCacheClientOptions.RequestTimeout"/>.</exception>
    public static async Task<AdvoCacheClient> ConnectAsync(AdvoCacheClientOptions options, ILogger? logger = null, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        var client = Start(options, logger);
        try
        {
            await client._session.Ready.WaitAsync(options.RequestTimeout, options.Time, token).ConfigureAwait(false);
            return client;
        }
        catch (TimeoutException late)
        {
            await client.DisposeAsync().ConfigureAwait(false);
            throw new AdvoCacheException(ErrorCode.Unavailable, $"No node let the sheet be opened within {options.RequestTimeout}.{client.Because}", cause: client._session.LastFailure ?? late);
        }
        catch
        {
            await client.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Begins to connect, without waiting for it. Until the sheet is loaded the local copy is empty; writes wait.</summary>
    /// <param name="options">Where, and how.</param>
    /// <param name="logger">Where to log; null: nowhere.</param>
    public static AdvoCacheClient Start(AdvoCacheClientOptions options, ILogger? logger = null)
    {
        ArgumentNullException.ThrowIfNull(options);
        var client = new AdvoCacheClient(options, logger);
        client._running = Task.Run(() => client._session.RunAsync(client._closing.Token));
        client._housekeeping = Task.Run(() => client.HousekeepAsync(client._closing.Token));
        return client;
    }

    /// <summary>Waits until the sheet is loaded for the first time.</summary>
    /// <exception cref="AdvoCacheException">It never will be: the password is wrong, or the client is closed.</exception>
    public Task WaitUntilLoadedAsync(CancellationToken token = default) => _session.Ready.WaitAsync(token);

    /// <summary>
    /// Waits up to 2 s for the answers to what is under way; what has none by then fails. Then it frees the locks that it has taken, and says goodbye to the cluster, unless
    /// <see cref="AdvoCacheClientOptions.LeaveOnDispose"/> is off. A node that does not answer the goodbye is waited for no longer than a few seconds.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isClosed, 1) != 0)
            return;
        // Before the locks go: those writes may have their fences.
        await _requests.WaitUntilEmptyAsync().WaitAsync(_options.LastAnswers).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _closing.CancelAsync().ConfigureAwait(false);
        await FreeLocksAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _housekeeping.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _requests.Close(AdvoCacheException.Closed());
        await _changes.DisposeAsync().ConfigureAwait(false);
        await _states.DisposeAsync().ConfigureAwait(false);
        _metrics.Dispose();
        _closing.Dispose();
    }

    /// <summary>The same, and blocks meanwhile.</summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    /// <summary>Puts a request in line. Whoever could reach no node for as long as a request may take is not made to wait for the next one.</summary>
    /// <exception cref="AdvoCacheException">It cannot be asked, and nothing was done.</exception>
    private void Ask(PendingRequest request)
    {
        if (IsCutOff)
            throw CutOff();
        _requests.Add(request, _options.RequestTimeout);
    }

    /// <summary>From the moment that it is disposed, while it still waits for its last answers.</summary>
    private bool IsDisposed => Volatile.Read(ref _isClosed) != 0;

    private bool IsCutOff => State != ConnectionState.Closed && Lag > _options.RequestTimeout;

    private AdvoCacheException CutOff() => new(ErrorCode.Unavailable, $"No node could be reached for {Lag.TotalSeconds:F0} s.{Because}", cause: _session.LastFailure);

    internal string Because => AdvoCacheException.Because(_session.LastFailure);

    private async Task HousekeepAsync(CancellationToken token)
    {
        using var timer = new PeriodicTimer(Tick, _options.Time);
        var touchedAt = _options.Time.GetTimestamp();
        while (await timer.WaitForNextTickAsync(token).ConfigureAwait(false))
        {
            _requests.GiveUpOverdue(_session.LastFailure);
            _ = _lockConnections.TrimAsync();
            if (_options.TouchInterval == TimeSpan.Zero || _options.Time.GetElapsedTime(touchedAt) < _options.TouchInterval)
                continue;
            touchedAt = _options.Time.GetTimestamp();
            if (State == ConnectionState.Connected)
                _touched.Take().ForEach(TellTouched);
        }
    }

    private void TellTouched(IReadOnlyCollection<string> keys)
    {
        try
        {
            Ask(new ReadRequest<bool>(RequestWriter.Touch(keys), (in _) =>
            {
                _metrics.Touched(keys.Count);
                return true;
            }));
        }
        catch (AdvoCacheException)
        {
            // Too much is on its way, or the client is being closed: it can do without.
        }
    }
}
