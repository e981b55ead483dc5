using System.Globalization;
using System.Text;
using System.Text.Json;

namespace AdvoCache.Client;

/// <summary>How a client finds its sheet and how it behaves. Immutable: one value may serve many clients.</summary>
public sealed record AdvoCacheClientOptions
{
    /// <summary>Timers go no further than seven weeks.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromDays(40);

    /// <summary>WebSocket addresses of one or more nodes, such as <c>ws://localhost:8081/ws</c>. One is enough: the others are learned from it. The client begins with a random one.</summary>
    public required IReadOnlyList<Uri> Nodes { get; init; }

    /// <summary>The name of the sheet, any text that is not empty.</summary>
    public required string Sheet { get; init; }

    /// <summary>The password of the sheet, at most 1,024 bytes in UTF-8. Whoever opens a sheet first sets it.</summary>
    public required string Password { get; init; }

    /// <summary>
    /// Whether the client keeps a copy of the sheet that follows every change. Default: yes. Without one it suits a process that asks for a few keys and ends: it connects as fast
    /// however large the sheet is. <see cref="AdvoCacheClient.FetchAsync"/> and writes are as ever; local reads, and what builds on them, throw <see cref="InvalidOperationException"/>.
    /// </summary>
    public bool LocalCopy { get; init; } = true;

    /// <summary>
    /// Whether the sheet is made if it is not there. Default: yes. Otherwise the client fails as <see cref="ErrorCode.NotFound"/> then, also when the sheet has ended while it was without
    /// a connection.
    /// </summary>
    public bool CreateSheet { get; init; } = true;

    /// <summary>How long a connection may take until the sheet is open. Default: 5 s.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The longest pause between two rounds of attempts over all nodes; pauses grow towards it, with jitter. Default: 5 s.</summary>
    public TimeSpan MaxReconnectDelay { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long the node may leave a ping unanswered until the connection counts as lost. Pings go out every 5 s, so a node that hangs is noticed after up to 17 s. Default: 10 s.</summary>
    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long a request may wait for its answer, reconnects included. Default: 30 s. When no node could be reached for so long, requests fail at once until one is there again.
    /// </summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The most requests that wait for their answers; one more is refused. Default: 100,000.</summary>
    public int MaxPendingRequests { get; init; } = 100_000;

    /// <summary>
    /// The most bytes that the messages of those requests have together; one that would go beyond is refused, unless it is the only one. With a local copy a value takes as much again. Default: 256 MiB.
    /// </summary>
    public long MaxPendingBytes { get; init; } = 256L * 1024 * 1024;

    /// <summary>What local reads do while there is no connection. Default: they answer from the last known state.</summary>
    public DisconnectedReads DisconnectedReads { get; init; } = DisconnectedReads.Serve;

    /// <summary>
    /// What becomes of unconditional writes whose connection broke before the answer. Default: they are sent again, so they may take effect
    /// twice, with writes of others in between. Conditional ones (version or fence) are never sent again.
    /// </summary>
    public UnansweredWrites UnansweredWrites { get; init; } = UnansweredWrites.SendAgain;

    /// <summary>How often the server hears which keys were read locally, up to 10,000, so that it does not evict them. Zero: never. Default: 5 s.</summary>
    public TimeSpan TouchInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Whether a client that is disposed of leaves the sheet, which ends with its last client. Default: yes. Otherwise it goes as a broken connection
    /// does, and the sheet waits for the next one for 30 s, unless the nodes' ADVO_SHEET_LINGER_SECONDS says otherwise.
    /// </summary>
    public bool LeaveOnDispose { get; init; } = true;

    /// <summary>How values are turned into JSON and back. For trimmed and native builds give it a source-generated resolver. Default: as on the web.</summary>
    public JsonSerializerOptions? Json { get; init; }

    /// <summary>Clock of delays and timeouts; tests put in their own.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Without the password: options end up in logs.</summary>
    private bool PrintMembers(StringBuilder text)
    {
        text.Append(CultureInfo.InvariantCulture, $"{nameof(Sheet)} = {Sheet}, {nameof(Nodes)} = {string.Join(", ", Nodes ?? [])}");
        return true;
    }

    /// <summary>How long a client that is disposed waits for them.</summary>
    internal TimeSpan LastAnswers { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>As long as a timer can wait, for waits that may be without end.</summary>
    internal static TimeSpan Bounded(TimeSpan wait) => wait == Timeout.InfiniteTimeSpan || wait > LongestWait ? LongestWait : wait;

    /// <summary>Checks what can be known without a node, as every client does when it starts.</summary>
    /// <exception cref="ArgumentException">The options cannot be right.</exception>
    public void Validate()
    {
        // Null, in spite of its type, where a section of the configuration does not have it.
        if (Nodes is not { Count: > 0 })
            throw new ArgumentException("At least one node is needed, such as ws://localhost:8081/ws.", nameof(Nodes));
        foreach (var node in Nodes)
        {
            if (node is not { IsAbsoluteUri: true } || node.Scheme is not ("ws" or "wss"))
                throw new ArgumentException($"'{node}' is not the address of a node: it begins with ws:// or wss://.", nameof(Nodes));
        }
        ArgumentException.ThrowIfNullOrEmpty(Sheet);
        ArgumentException.ThrowIfNullOrEmpty(Password);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(ConnectTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(MaxReconnectDelay, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(KeepAliveTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(RequestTimeout, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(ConnectTimeout, LongestWait);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(MaxReconnectDelay, LongestWait);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(KeepAliveTimeout, LongestWait);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(RequestTimeout, LongestWait);
        ArgumentOutOfRangeException.ThrowIfLessThan(TouchInterval, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxPendingRequests, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxPendingBytes, 1);
    }
}

/// <summary>What local reads do while there is no connection.</summary>
public enum DisconnectedReads
{
    /// <summary>They answer from the last known state.</summary>
    Serve,

    /// <summary>They throw <see cref="AdvoCacheException"/> with <see cref="ErrorCode.Unavailable"/>.</summary>
    Fail,
}

/// <summary>What becomes of unconditional writes that were sent on a connection that broke.</summary>
public enum UnansweredWrites
{
    /// <summary>They are sent again on the next connection, in their order.</summary>
    SendAgain,

    /// <summary>They fail as <see cref="ErrorCode.Unavailable"/> with <see cref="AdvoCacheException.Maybe"/> set.</summary>
    Fail,
}
