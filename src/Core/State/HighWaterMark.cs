namespace AdvoCache.Core;

/// <summary>The greatest number that one thread has noted, for any thread to read. It refers to nothing, so who keeps it keeps no state alive.</summary>
public sealed class HighWaterMark
{
    private volatile int _value;

    /// <summary>Zero at first; it never falls.</summary>
    public int Value => _value;

    internal void Note(int value)
    {
        if (value > _value)
            _value = value;
    }
}
