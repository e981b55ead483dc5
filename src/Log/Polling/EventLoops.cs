using System.Net.Sockets;

namespace AdvoCache.Log;

/// <summary>
/// The event loops of a node, and which socket goes to which. A single one serves everything; beside several the answers of other nodes, and applying what they commit, have one more.
/// With none, as on all systems but Linux, the runtime watches the sockets.
/// </summary>
public sealed class EventLoops : IDisposable
{
    private readonly EventLoop[] _forClients;
    private uint _streams;

    /// <param name="count">How many serve clients.</param>
    /// <param name="time">By which the loops pace their watchdogs; null: the system's.</param>
    public EventLoops(int count, TimeProvider? time = null)
    {
        time ??= TimeProvider.System;
        _forClients = OperatingSystem.IsLinux() ? [.. Enumerable.Range(1, count).Select(number => new EventLoop($"loop {number}", time))] : [];
        ForRaft = _forClients.Length > 1 ? new("loop of Raft", time) : _forClients.FirstOrDefault();
    }

    public static EventLoops None { get; } = new(0);

    /// <summary>How long those that serve clients have worked since they began, on average.</summary>
    public TimeSpan Busy => TimeSpan.FromTicks(_forClients.Sum(static loop => loop.Busy.Ticks) / Math.Max(1, _forClients.Length));

    /// <summary>How often one that serves clients was found not to run, under load or just behind it, and was sent to another processor (docs/adr/0133).</summary>
    public long Moves => _forClients.Sum(static loop => loop.Moves);

    internal EventLoop? ForRaft { get; }

    /// <summary>
    /// For who is one of several things that a loop does in a row: has the work done behind them, before the loop turns to its sockets, and once however many of them ask for it.
    /// False, and nothing is done: the caller is the last of them, or none.
    /// </summary>
    public static bool TryPutOff(Action work) => EventLoop.Current?.TryPutOff(work) == true;

    /// <summary>
    /// A stream of <see cref="StreamOf"/> no longer waits behind all clients of its loop, but is tried within a long round too.
    /// For node links, which carry the requests of a whole node; each try costs a system call (docs/adr/0099).
    /// </summary>
    public static void Prefer(Stream stream) => (stream as LoopStream)?.Prefer();

    /// <summary>The stream of a connected socket, which it closes in the end. One read and one write at a time, both asynchronous.</summary>
    /// <exception cref="IOException">The system watches no more sockets.</exception>
    public Stream StreamOf(Socket socket) => _forClients.Length == 0
        ? new NetworkStream(socket, ownsSocket: true)
        : new LoopStream(socket, _forClients[Interlocked.Increment(ref _streams) % _forClients.Length]);

    public void Dispose()
    {
        ForRaft?.Dispose();
        foreach (var loop in _forClients)
            loop.Dispose();
    }
}
