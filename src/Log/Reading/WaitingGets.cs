namespace AdvoCache.Log;

/// <summary>The gets that a connection answers behind the read barrier; by them its <see cref="ReadGroup"/> tells on which thread.</summary>
/// <param name="Count">How many came together.</param>
/// <param name="LastWereLong">The replies to its last ones had more bytes than an event loop copies.</param>
public readonly record struct WaitingGets(int Count, bool LastWereLong = false);
