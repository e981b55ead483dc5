namespace AdvoCache.Log;

/// <summary>On which thread the loop of a <see cref="WorkSignal"/> goes on.</summary>
internal enum GoOn
{
    /// <summary>Outside of the caller's locks: behind the round of an <see cref="EventLoop"/>, or on the pool.</summary>
    Later,

    /// <summary>On the caller's, until it waits for something: hold no lock that it needs. An event loop ends its round first.</summary>
    Here,

    /// <summary>The work is too much for a thread that serves sockets, also if it has to wait for its turn.</summary>
    OnPool,
}
