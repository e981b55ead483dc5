namespace AdvoCache.Log;

/// <summary>Tokens that are cancelled after a time. One that was not is used again: with its timer and its lists it would be much of a lone get's garbage (docs/adr/0121).</summary>
internal sealed class Deadlines(TimeSpan timeout, TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly Stack<CancellationTokenSource> _spares = new();

    /// <summary>Starts the time.</summary>
    /// <param name="token">Cancels it sooner.</param>
    internal Deadline Begin(CancellationToken token)
    {
        CancellationTokenSource? source;
        lock (_gate)
            _spares.TryPop(out source);
        source ??= new(Timeout.InfiniteTimeSpan, time);
        source.CancelAfter(timeout);
        return new(this, source, token.UnsafeRegister(static source => ((CancellationTokenSource)source!).Cancel(), source));
    }

    private void Return(CancellationTokenSource source)
    {
        if (!source.TryReset())
        {
            source.Dispose();
            return;
        }
        lock (_gate)
            _spares.Push(source);
    }

    /// <summary>To be disposed of once. What is still registered with its token then is dropped.</summary>
    internal readonly struct Deadline(Deadlines owner, CancellationTokenSource source, CancellationTokenRegistration sooner) : IDisposable
    {
        internal CancellationToken Token => source.Token;

        public void Dispose()
        {
            sooner.Dispose();
            owner.Return(source);
        }
    }
}
