namespace AdvoCache.Tests.Host.Fanout;

/// <summary>Takes a write when it is told to.</summary>
internal sealed class SlowStream : MemoryStream
{
    private readonly SemaphoreSlim _begun = new(0);
    private readonly SemaphoreSlim _taken = new(0);

    /// <summary>Lets the write under way end, and waits for the next.</summary>
    internal async Task TakeAsync()
    {
        await _begun.WaitAsync();
        _taken.Release();
        await _begun.WaitAsync();
        _begun.Release();
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        _begun.Release();
        await _taken.WaitAsync(cancellationToken);
    }
}
