using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using AdvoCache.Client.Creating;
using AdvoCache.Client.NearCaching;
using AdvoCache.Client.Wire;

namespace AdvoCache.Client;

// Values that are made when they are missing: by one caller in the whole cluster.
public sealed partial class AdvoCacheClient
{
    /// <summary>Beside a value with <see cref="CreateOptions.StaleFor"/>: while this key lives, the value is fresh.</summary>
    private const string FreshMark = "\u0000fresh";
    private const string CreatingLock = "\u0000create:";

    /// <summary>For a stale value that another makes anew, or whose factory has failed. Otherwise every read would ask the cluster, or a source that is down.</summary>
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, Creation> _creating = new(StringComparer.Ordinal);

    /// <summary>
    /// The local value, or else one that <paramref name="factory"/> makes. Of all callers in all processes that miss the same key one runs its
    /// factory, under a lock of the cluster; the others wait for its value. A null result is kept as the null placeholder. What somebody sets while the factory runs is not
    /// overwritten, and is the result. If the factory fails, those who wait for it in this process fail as well, unless its own caller's <paramref name="token"/> ended it;
    /// who asks afterwards tries anew. When the cluster cannot be asked within <see cref="CreateOptions.WaitForOthers"/>, the factory makes a value that is not kept.
    /// </summary>
    /// <exception cref="AdvoCacheException">The value could not be kept for another reason than that, the key is longer than 2,040 bytes, or the client is closed.</exception>
    /// <exception cref="JsonException">The key has a value of another type.</exception>
    public Task<T?> GetOrCreateAsync<T>(string key, Func<CancellationToken, Task<T>> factory, CreateOptions? options = null, CancellationToken token = default)
        => GetOrCreateAsync(key, _serializer.TypeInfo<T>(), factory, options, token);

    /// <summary>The same, with a source-generated description of the value's type.</summary>
    /// <exception cref="AdvoCacheException">The value could not be kept, though the cluster was asked, or the client is closed.</exception>
    /// <exception cref="JsonException">The key has a value of another type.</exception>
    public Task<T?> GetOrCreateAsync<T>(
        string key, JsonTypeInfo<T> type, Func<CancellationToken, Task<T>> factory, CreateOptions? options = null, CancellationToken token = default)
    {
        Checked.Text(key);
        ArgumentNullException.ThrowIfNull(factory);
        ArgumentNullException.ThrowIfNull(type);
        options ??= CreateOptions.Default;
        if (options.StaleFor > TimeSpan.Zero && options.TimeToLive is null)
            throw new ArgumentException("StaleFor needs TimeToLive: there is no telling when a value without one is stale.", nameof(options));
        return ReadOrCreateAsync(key, factory, type, options, token);
    }

    private static string FreshKey(string key) => key + FreshMark;

    private async Task<T?> ReadOrCreateAsync<T>(
        string key, Func<CancellationToken, Task<T>> factory, JsonTypeInfo<T> type, CreateOptions options, CancellationToken token)
    {
        if (!TryGet(key, type, out var value))
            return await CreateAsync(key, factory, type, options, token).ConfigureAwait(false);
        if (options.StaleFor > TimeSpan.Zero && State == ConnectionState.Connected && !Has(FreshKey(key)))
            _ = RefreshAsync(key, factory, type, options);
        return value;
    }

    /// <summary>One creation of a key at a time in this process; whoever comes meanwhile waits for it.</summary>
    private async Task<T?> CreateAsync<T>(
        string key, Func<CancellationToken, Task<T>> factory, JsonTypeInfo<T> type, CreateOptions options, CancellationToken token)
    {
        while (true)
        {
            var mine = new Creation(creation => CreateUnderLockAsync(creation, key, factory, type, options, token))
            {
                Patience = AdvoCacheClientOptions.Bounded(options.WaitForOthers),
                Token = token,
            };
            var creating = _creating.GetOrAdd(key, mine);
            if (creating == mine)
                return await CreateFirstAsync<T>(key, mine, token).ConfigureAwait(false);
            var isOutdated = creating.HasAppeared;
            try
            {
                if (!await ComesInTimeAsync(key, creating, mine.Patience, token).ConfigureAwait(false))
                    return await MakeAsync(key, replaced: 0, factory, type, options, held: null, token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (creating.Token.IsCancellationRequested && !token.IsCancellationRequested)
            {
                // The other caller was cancelled: that is its own affair.
            }
            if (TryGet(key, type, out var value))
                return value;
            // Made, but not kept.
            if (!isOutdated && creating.Making is Task<T?> { IsCompletedSuccessfully: true } made)
                return await made.ConfigureAwait(false);
            if (creating.Making.IsCompleted)
                _creating.TryRemove(new(key, creating));
        }
    }

    private async Task<T?> CreateFirstAsync<T>(string key, Creation mine, CancellationToken token)
    {
        try
        {
            return await ((Task<T?>)mine.Making).WaitAsync(token).ConfigureAwait(false);
        }
        finally
        {
            _creating.TryRemove(new(key, mine));
            // When this caller was cancelled it may still go on, and fail.
            mine.Making.Observe();
        }
    }

    /// <summary>Waits for another caller of this process, or anybody's value. False: it takes longer than this one is ready to wait.</summary>
    private async Task<bool> ComesInTimeAsync(string key, Creation other, TimeSpan limit, CancellationToken token)
    {
        using var value = _cache.WaitFor(key);
        var waiting = Task.WhenAny(other.Making, value.Appears);
        // Its factory has the whole time. Otherwise all who came together would give up just when it begins.
        if (other.Patience <= limit)
            await Task.WhenAny(waiting, other.Turn).WaitAsync(token).ConfigureAwait(false);
        try
        {
            await waiting.WaitAsync(limit, _options.Time, token).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return false;
        }
        await waiting.Unwrap().ConfigureAwait(false);
        return true;
    }

    private async Task<T?> CreateUnderLockAsync<T>(
        Creation creation, string key, Func<CancellationToken, Task<T>> factory, JsonTypeInfo<T> type, CreateOptions options, CancellationToken token)
    {
        using var activity = ClientMetrics.Activities.StartActivity("create", ActivityKind.Client);
        using var watched = _cache.WaitFor(key);
        var isThere = TryGet(key, type, out var early);
        creation.AppearsWith(isThere ? Task.CompletedTask : watched.Appears);
        if (isThere)
            return early;
        var held = await LockUnlessThereAsync(key, options, token).ConfigureAwait(false);
        creation.TakeTurn();
        try
        {
            return TryGet(key, type, out var value) ? value : await ReadOrMakeAsync(key, MakeOrStepAsideAsync, type, options, held, token).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            activity?.SetStatus(ActivityStatusCode.Error, failure.Message);
            throw;
        }
        finally
        {
            if (held is not null)
                await held.DisposeAsync().ConfigureAwait(false);
        }

        // A factory that another's value has overtaken may hang for good: who misses the key next time is not to wait for it.
        async Task<T> MakeOrStepAsideAsync(CancellationToken ending)
        {
            using var another = _cache.WaitFor(key);
            var making = factory(ending);
            if (await Task.WhenAny(making, another.Appears).ConfigureAwait(false) != making)
            {
                _creating.TryRemove(new(key, creation));
                if (held is not null)
                    await held.DisposeAsync().ConfigureAwait(false);
            }
            return await making.ConfigureAwait(false);
        }
    }

    /// <summary>Takes the lock of a key's creation, or stops waiting for it when the value appears, the time is over or there is nobody to ask: null then.</summary>
    private async Task<HeldLock?> LockUnlessThereAsync(string key, CreateOptions options, CancellationToken token)
    {
        // Beside the wait for others it takes a connection, if there can be one.
        var patience = AdvoCacheClientOptions.Bounded(options.WaitForOthers) + (State == ConnectionState.Connected ? _options.ConnectTimeout : TimeSpan.Zero);
        using var late = new CancellationTokenSource(patience, _options.Time);
        using var needless = CancellationTokenSource.CreateLinkedTokenSource(token, late.Token);
        var locking = LockCreationAsync(key, new() { TimeToLive = options.LockTimeToLive, Wait = options.WaitForOthers }, needless.Token);
        while (!locking.IsCompleted && !TryPeekRaw(key, out _))
        {
            using var value = _cache.WaitFor(key);
            await Task.WhenAny(locking, value.Appears).ConfigureAwait(false);
        }
        if (!locking.IsCompleted)
            await needless.CancelAsync().ConfigureAwait(false);
        try
        {
            return await locking.ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (needless.IsCancellationRequested && !token.IsCancellationRequested)
        {
            return null;
        }
        catch (AdvoCacheException away) when (IsAway(away))
        {
            return null;
        }
    }

    /// <summary>Null also when the sheet has no room for a lock: it only saves work, so the caller goes on without it.</summary>
    private async Task<HeldLock?> LockCreationAsync(string key, LockOptions options, CancellationToken token)
    {
        try
        {
            return await LockAsync(CreatingLock + key, options, token).ConfigureAwait(false);
        }
        catch (AdvoCacheException full) when (full.Code == ErrorCode.QuotaExceeded)
        {
            return null;
        }
    }

    /// <summary>Whether the cluster could not be asked, though this client goes on.</summary>
    private bool IsAway(AdvoCacheException failure) => failure.Code == ErrorCode.Unavailable && State != ConnectionState.Closed && !IsDisposed;

    private async Task<T?> ReadOrMakeAsync<T>(
        string key, Func<CancellationToken, Task<T>> factory, JsonTypeInfo<T> type, CreateOptions options, HeldLock? held, CancellationToken token)
    {
        // The maker before may be ahead of the local copy, which may not be loaded yet. Where the lock came from, this client finds a node too.
        if ((held is not null || State == ConnectionState.Connected) && await FetchUnlessAwayAsync(key, token).ConfigureAwait(false) is { } known)
            return ValueOf(known, type);
        return await MakeAsync(key, replaced: 0, factory, type, options, held, token).ConfigureAwait(false);
    }

    private async Task<ServerValue?> FetchUnlessAwayAsync(string key, CancellationToken token)
    {
        try
        {
            return await FetchAsync(key, token).ConfigureAwait(false);
        }
        catch (AdvoCacheException away) when (IsAway(away))
        {
            return null;
        }
    }

    private static T? ValueOf<T>(ServerValue known, JsonTypeInfo<T> type)
        => CachedEntry.MeansNull(known.Json.Span) ? default : JsonSerializer.Deserialize(known.Json.Span, type);

    /// <param name="key">What it is for.</param>
    /// <param name="replaced">The version that the key had before the factory was asked; 0: there was none. What is newer than that knows better than the factory.</param>
    /// <param name="factory">Makes it.</param>
    /// <param name="type">Of the value.</param>
    /// <param name="options">How it is kept.</param>
    /// <param name="held">The lock of the key's creation, if this caller has it.</param>
    /// <param name="token">Ends it.</param>
    private async Task<T?> MakeAsync<T>(
        string key, long replaced, Func<CancellationToken, Task<T>> factory, JsonTypeInfo<T> type, CreateOptions options, HeldLock? held, CancellationToken token)
    {
        var value = await factory(token).ConfigureAwait(false);
        if (State != ConnectionState.Connected)
            return value;
        options = options.WithOneJitter();
        var set = new SetOptions { TimeToLive = options.TimeToLive + options.StaleFor, Jitter = options.Jitter, Fence = held?.Fence, IfVersion = replaced, ShowAtOnce = false };
        try
        {
            await KeepAsync(key, value, type, set, token).ConfigureAwait(false);
            if (options.StaleFor > TimeSpan.Zero)
                await MarkAsFreshAsync(key, set with { TimeToLive = options.TimeToLive, IfVersion = null, ShowAtOnce = true }, token).ConfigureAwait(false);
        }
        catch (AdvoCacheException broken) when (broken.Maybe || IsAway(broken))
        {
            // Whether it is kept is seen by who asks next. This caller has its value.
        }
        catch (AdvoCacheException late) when (late.Code is ErrorCode.VersionMismatch or ErrorCode.StaleFence)
        {
            // Somebody else has made the value that all see, or is about to.
            if (await FetchUnlessAwayAsync(key, token).ConfigureAwait(false) is { } known)
                return ValueOf(known, type);
        }
        return value;
    }

    /// <summary>Behind the value: with the mark alone, an old value would count as fresh. Without it the value is made anew sooner, which harms nobody.</summary>
    private async Task MarkAsFreshAsync(string key, SetOptions how, CancellationToken token)
    {
        try
        {
            await SetAsync(FreshKey(key), true, how, token).ConfigureAwait(false);
        }
        catch (AdvoCacheException)
        {
            // As it says.
        }
    }

    private Task<WriteResult> KeepAsync<T>(string key, T? value, JsonTypeInfo<T> type, SetOptions how, CancellationToken token)
        => value is null ? SetNullAsync(key, how, token) : SetAsync(key, type, value, how, token);

    /// <summary>Makes a stale value anew if nobody else does.</summary>
    private async Task RefreshAsync<T>(string key, Func<CancellationToken, Task<T>> factory, JsonTypeInfo<T> type, CreateOptions options)
    {
        var refreshing = new Creation(_ => RefreshUnderLockAsync());
        if (_creating.GetOrAdd(FreshKey(key), refreshing) != refreshing)
            return;
        try
        {
            await refreshing.Making.ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            _logger.RefreshFailed(failure);
            await PauseAsync().ConfigureAwait(false);
        }
        finally
        {
            _creating.TryRemove(new(FreshKey(key), refreshing));
        }

        Task PauseAsync() => Task.Delay(AskAgainAfter, _options.Time);

        async Task RefreshUnderLockAsync()
        {
            var locking = new LockOptions { TimeToLive = options.LockTimeToLive, Wait = TimeSpan.Zero };
            if (await LockCreationAsync(key, locking, _closing.Token).ConfigureAwait(false) is not { } held)
            {
                await PauseAsync().ConfigureAwait(false);
                return;
            }
            await using (held.ConfigureAwait(false))
            {
                // A factory that hangs must not keep all others from making the value.
                using var limit = CancellationTokenSource.CreateLinkedTokenSource(_closing.Token);
                var patience = AdvoCacheClientOptions.Bounded(options.WaitForOthers);
                limit.CancelAfter(patience > options.LockTimeToLive ? patience : options.LockTimeToLive);
                if (!Has(FreshKey(key)) && await FetchAsync(FreshKey(key), _closing.Token).ConfigureAwait(false) is null
                    && await FetchAsync(key, _closing.Token).ConfigureAwait(false) is { } stale)
                    await MakeAsync(key, stale.Version, token => factory(token).WaitAsync(token), type, options, held, limit.Token).ConfigureAwait(false);
            }
        }
    }
}
