using System.Buffers;
using System.Collections.Concurrent;
using System.Net.WebSockets;
using System.Runtime.CompilerServices;
using AdvoCache.Core;

namespace AdvoCache.Log;

/// <summary>
/// A follower's end of a node link: sends its parcels to the leader, asks it to confirm reads, tells it its term and gossips with it. It lives as long as the leader leads;
/// when it ends, what was sent stays in the submission queue until the log tells what became of it.
/// </summary>
internal sealed class LinkClient : IReadRoute, IAsyncDisposable
{
    private readonly LinkSocket _socket;
    private readonly TouchedEntries _touched;
    private readonly MemberDirectory _members;
    private readonly ClusterClock _clock;
    private readonly Func<long> _ownTerm;
    private readonly GossipLink _gossip;
    private readonly ConcurrentDictionary<ulong, (TaskCompletionSource<long> Confirmed, long AskedAtMs)> _reads = new();

    /// <summary>Touches on their way into a message, which has their length first. Under its own lock.</summary>
    private readonly ArrayBufferWriter<byte> _drained = new();
    private readonly CancellationTokenSource _closed = new();
    private ulong _lastRead;

    private LinkClient(LinkSocket socket, TouchedEntries touched, MemberDirectory members, ClusterClock clock, Func<long> ownTerm, GossipSet gossip)
    {
        _socket = socket;
        _touched = touched;
        _members = members;
        _clock = clock;
        _ownTerm = ownTerm;
        _gossip = new(gossip, socket);
    }

    /// <summary>The term of the leader at the other end.</summary>
    internal long Term { get; private set; }

    /// <summary>The entry that opened the leader's term: what was sent before and is not applied by then never will be.</summary>
    internal long FirstEntry { get; private set; }

    /// <summary>The number of the last parcel that this leader took from us before.</summary>
    internal long LastNumber { get; private set; }

    /// <summary>Cancelled when the link has ended.</summary>
    public CancellationToken Closed => _closed.Token;

    /// <summary>Takes over a link that was opened to follow, and awaits the leader's welcome.</summary>
    /// <exception cref="WebSocketException">The link broke.</exception>
    /// <exception cref="LinkRefusedException">The other side is not the leader (yet), or this node is no member (any more).</exception>
    internal static async Task<LinkClient> OpenAsync(
        LinkSocket socket, TouchedEntries touched, MemberDirectory members, ClusterClock clock, Func<long> ownTerm, GossipSet gossip, CancellationToken token)
    {
        var link = new LinkClient(socket, touched, members, clock, ownTerm, gossip);
        try
        {
            link.ReadWelcome(await link._socket.ReceiveAsync(token));
            return link;
        }
        catch
        {
            await link.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _closed.CancelAsync();
        foreach (var read in _reads.Values)
            read.Confirmed.TrySetException(new RouteClosedException());
        _socket.Dispose();
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<long> ConfirmReadAsync(CancellationToken token)
    {
        var request = Interlocked.Increment(ref _lastRead);
        var confirmed = new TaskCompletionSource<long>(); // the barrier goes on on the thread that hears the answer
        _reads[request] = (confirmed, _clock.ElapsedMs);
        try
        {
            if (_closed.IsCancellationRequested)
                throw new RouteClosedException();
            await SendTouchedAsync(LinkMessage.ConfirmRead, request, token);
            using (token.UnsafeRegister(static (read, token) => ((TaskCompletionSource<long>)read!).TrySetCanceled(token), confirmed))
                return await confirmed.Task;
        }
        catch (Exception end) when (end is WebSocketException or ObjectDisposedException or InvalidOperationException)
        {
            throw new RouteClosedException();
        }
        finally
        {
            _reads.TryRemove(request, out _);
        }
    }

    internal async Task SendTouchesAsync(CancellationToken token)
    {
        if (!_touched.IsEmpty)
            await SendTouchedAsync(LinkMessage.Touches, 0, token);
    }

    /// <summary>Sends what the queue holds until the link ends, and tells of every new table of members.</summary>
    internal async Task SendAsync(SubmissionQueue submissions, CancellationToken token)
    {
        const int FirstBytes = Parcel.MaxBytes + 1024;
        var message = new ArrayBufferWriter<byte>(FirstBytes);
        var membersSeen = new LogIndex(-1);
        while (true)
        {
            if (_members.Table.Version != membersSeen)
                await SendKnowsAsync(membersSeen = _members.Table.Version, token);
            if (submissions.TakeUnsent() is { } parcel)
            {
                await SendTouchesAsync(token);
                message.ResetWrittenCount();
                var writer = new ByteWriter(message);
                writer.Byte((byte)LinkMessage.Parcel);
                writer.Unsigned((ulong)parcel.Number);
                parcel.WriteTo(message);
                await _socket.SendAsync(message.WrittenMemory, token);
                if (message.Capacity > Parcel.KeptBytes)
                    message = new(FirstBytes);
                submissions.Work.Raise(); // there may be more
            }
            await submissions.Work.WaitAsync(token);
        }
    }

    /// <summary>Tells the leader what this node has to tell, until the link ends.</summary>
    internal Task GossipAsync(CancellationToken token) => _gossip.TellAsync(token);

    /// <summary>Takes what the leader says until the link ends.</summary>
    /// <param name="committed">Called with the leader's last committed entry, before the reads of a confirmation go on.</param>
    /// <param name="token">Ends it.</param>
    internal async Task ReceiveAsync(Action<long> committed, CancellationToken token)
    {
        while (await _socket.ReceiveAsync(token) is { IsEmpty: false } message)
            Take(message, committed);
    }

    private void Take(ReadOnlyMemory<byte> message, Action<long> committed)
    {
        LinkHandshake.ThrowIfRefused(message);
        var reader = new ByteReader(message);
        var kind = (LinkMessage)reader.Byte();
        if (kind == LinkMessage.Gossip)
            _gossip.Take(message.Span);
        if (kind == LinkMessage.AskTerm)
            TellTerm();
        if (kind != LinkMessage.ReadConfirmed || !_reads.TryGetValue(reader.Unsigned(), out var read))
            return;
        var (entry, now, leaderCommitted) = (reader.Signed(), new Moment(reader.Signed()), reader.Signed());
        if (!reader.Failed)
        {
            if (now.Milliseconds >= 0)
                _clock.Follow(Term, now, read.AskedAtMs);
            committed(leaderCommitted);
        }
        if (entry < 0 || reader.Failed)
            read.Confirmed.TrySetException(new RouteClosedException());
        else
            read.Confirmed.TrySetResult(entry);
    }

    private void TellTerm()
    {
        var message = _socket.Begin(LinkMessage.Term);
        new ByteWriter(message).Signed(_ownTerm());
        _socket.Post(message);
    }

    private ValueTask SendTouchedAsync(LinkMessage kind, ulong request, CancellationToken token)
    {
        var message = _socket.Begin(kind);
        var writer = new ByteWriter(message);
        if (kind == LinkMessage.ConfirmRead)
            writer.Unsigned(request);
        lock (_drained)
        {
            _drained.ResetWrittenCount();
            _touched.TryDrain(_drained);
            writer.Bytes(_drained.WrittenSpan);
        }
        if (kind == LinkMessage.ConfirmRead)
            writer.Signed(_ownTerm());
        return _socket.SendAsync(message, token);
    }

    private void ReadWelcome(ReadOnlyMemory<byte> message)
    {
        LinkHandshake.ThrowIfRefused(message);
        var reader = new ByteReader(message);
        var kind = (LinkMessage)reader.Byte();
        Term = reader.Signed();
        FirstEntry = reader.Signed();
        LastNumber = reader.Signed();
        if (kind != LinkMessage.Welcome || reader.Failed)
            throw new InvalidDataException("The leader's welcome makes no sense; do all nodes run the same version?");
    }

    private ValueTask SendKnowsAsync(LogIndex membersSeen, CancellationToken token)
    {
        var message = _socket.Begin(LinkMessage.Knows);
        var writer = new ByteWriter(message);
        writer.Signed(_clock.Now.Milliseconds);
        writer.Signed(membersSeen.Value);
        return _socket.SendAsync(message, token);
    }
}
