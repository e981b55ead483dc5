namespace AdvoCache.Bench.Works;

/// <summary>By how much a figure of a system grows in the time that a <see cref="Meter"/> counts.</summary>
internal sealed class Increase(Func<Task<long>> read)
{
    private Task<long> _before = Task.FromResult(0L);

    internal long Amount { get; private set; }

    /// <summary>Does not wait for the answer: requests come due meanwhile.</summary>
    internal void Begin() => _before = Task.Run(read);

    internal void End() => Amount = read().GetAwaiter().GetResult() - _before.GetAwaiter().GetResult();
}
