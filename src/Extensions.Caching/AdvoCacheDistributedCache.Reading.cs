using System.Buffers;
using AdvoCache.Client;
using AdvoCache.Extensions.Caching.Packing;

namespace AdvoCache.Extensions.Caching;

// Reads, and the uses that move sliding expirations.
public sealed partial class AdvoCacheDistributedCache
{
    /// <summary>The value; null: there is none, or it has expired.</summary>
    /// <exception cref="AdvoCacheException">The sheet is not loaded in time, or cannot be: the password is wrong, or the client is closed.</exception>
    public byte[]? Get(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        WaitUntilLoaded();
        return Find(key, out var envelope) ? Unpacked(envelope) : null;
    }

    /// <summary>The value; null: there is none, or it has expired.</summary>
    /// <exception cref="AdvoCacheException">The sheet is not loaded in time, or cannot be: the password is wrong, or the client is closed.</exception>
    public async Task<byte[]?> GetAsync(string key, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        await WaitUntilLoadedAsync(token).ConfigureAwait(false);
        return Find(key, out var envelope) ? Unpacked(envelope) : null;
    }

    /// <summary>Writes the value to <paramref name="destination"/>. False: there is none, or it has expired, and nothing was written.</summary>
    /// <exception cref="AdvoCacheException">The sheet is not loaded in time, or cannot be: the password is wrong, or the client is closed.</exception>
    public bool TryGet(string key, IBufferWriter<byte> destination)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentNullException.ThrowIfNull(destination);
        WaitUntilLoaded();
        return Find(key, out var envelope) && Unpack(envelope, destination);
    }

    /// <summary>Writes the value to <paramref name="destination"/>. False: there is none, or it has expired, and nothing was written.</summary>
    /// <exception cref="AdvoCacheException">The sheet is not loaded in time, or cannot be: the password is wrong, or the client is closed.</exception>
    public async ValueTask<bool> TryGetAsync(string key, IBufferWriter<byte> destination, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        ArgumentNullException.ThrowIfNull(destination);
        await WaitUntilLoadedAsync(token).ConfigureAwait(false);
        return Find(key, out var envelope) && Unpack(envelope, destination);
    }

    /// <summary>Counts as a use of the value: a sliding expiration is counted from now on.</summary>
    /// <exception cref="AdvoCacheException">The sheet is not loaded in time, or cannot be: the password is wrong, or the client is closed.</exception>
    public void Refresh(string key)
    {
        ArgumentNullException.ThrowIfNull(key);
        WaitUntilLoaded();
        // The interface has synchronous forms, so somebody must block. Nothing here or in the client needs the caller's context.
        UseAsync(key).GetAwaiter().GetResult();
    }

    /// <summary>Counts as a use of the value: a sliding expiration is counted from now on.</summary>
    /// <exception cref="AdvoCacheException">The sheet is not loaded in time, or cannot be: the password is wrong, or the client is closed.</exception>
    public async Task RefreshAsync(string key, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(key);
        await WaitUntilLoadedAsync(token).ConfigureAwait(false);
        await UseAsync(key).WaitAsync(token).ConfigureAwait(false);
    }

    /// <summary>The entry of a key that is not over, noted as used.</summary>
    private bool Find(string key, out Envelope envelope)
    {
        var inSheet = KeyOf(key);
        var there = Peek(inSheet, out envelope);
        if (there)
            _ = _renewals.Use(inSheet, envelope.Lifetime, Now);
        return there;
    }

    /// <summary>Completes when the cluster knows, if that is due. Without a connection it is told later, and nobody is kept waiting.</summary>
    private Task UseAsync(string key)
    {
        var inSheet = KeyOf(key);
        if (!Peek(inSheet, out var envelope))
            return Task.CompletedTask;
        var renewal = _renewals.Use(inSheet, envelope.Lifetime, Now);
        return _client.State == ConnectionState.Connected ? renewal : Task.CompletedTask;
    }

    /// <summary>What seems over is looked at again: a use is forgotten once the renewed value has come, which may have been since the first look.</summary>
    private bool Peek(string inSheet, out Envelope envelope)
        => TryRead(inSheet, out envelope) && (Lives(inSheet, envelope.Lifetime) || (TryRead(inSheet, out envelope) && Lives(inSheet, envelope.Lifetime)));

    private bool Lives(string inSheet, Lifetime lifetime) => !lifetime.IsOver(Now) || _renewals.KeepsAlive(inSheet, lifetime, Now);

    private bool TryRead(string inSheet, out Envelope envelope)
    {
        envelope = default;
        if (!_client.TryGetRaw(inSheet, out var stored) || Superseded?.Contains(stored) is true)
            return false;
        var isEntry = Envelope.TryRead(stored.Span, out envelope);
        if (!isEntry)
            _logger.NoEntry();
        return isEntry;
    }

    private byte[]? Unpacked(in Envelope envelope)
    {
        var bytes = envelope.Unpack();
        if (bytes is null)
            _logger.NoEntry();
        return bytes;
    }

    private bool Unpack(in Envelope envelope, IBufferWriter<byte> destination)
    {
        var done = envelope.TryUnpack(destination);
        if (!done)
            _logger.NoEntry();
        return done;
    }

    private void WaitUntilLoaded()
    {
        if (!IsLoaded)
            LoadedAsync(CancellationToken.None).GetAwaiter().GetResult();
    }

    private ValueTask WaitUntilLoadedAsync(CancellationToken token)
        => token.IsCancellationRequested ? ValueTask.FromCanceled(token) : IsLoaded ? default : new(LoadedAsync(token));

    private bool IsLoaded => _client.State is ConnectionState.Connected or ConnectionState.Reconnecting;

    private async Task LoadedAsync(CancellationToken token)
    {
        await _loading.Value.WaitAsync(token).ConfigureAwait(false);
        if (_client.State == ConnectionState.Closed)
        {
            await _client.WaitUntilLoadedAsync(token).ConfigureAwait(false); // Says why it never was.
            throw new AdvoCacheException(ErrorCode.Unavailable, "The client of the cache is closed, or its password does not count any more.");
        }
        if (!IsLoaded)
            throw new AdvoCacheException(ErrorCode.Unavailable, $"The sheet of the cache was not loaded within {_options.LoadTimeout}.");
    }

    /// <summary>Begun by the first read that comes too soon, and shared by all.</summary>
    private async Task LoadAsync()
    {
        try
        {
            await _client.WaitUntilLoadedAsync().WaitAsync(_options.LoadTimeout, _options.Time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            _logger.NotLoaded();
        }
        catch (AdvoCacheException)
        {
            // Each reader that still waits asks the client why.
        }
    }
}
