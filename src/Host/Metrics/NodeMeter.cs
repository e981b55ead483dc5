using System.Diagnostics.Metrics;
using AdvoCache.Host.Connections;

namespace AdvoCache.Host.Metrics;

/// <summary>
/// What an operator watches, a line each, and read only when somebody asks. The durations are in <see cref="AdvoCache.Log.LogMeter"/>; docs/operating.md explains them all.
/// </summary>
internal sealed class NodeMeter : IDisposable
{
    /// <summary>Whoever asks, asks every instrument in turn.</summary>
    private const long ReadingIsGoodForMs = 100;

    private readonly Meter _meter = new(AdvoCache.Log.LogMeter.Name);
    private readonly ConnectionServices _services;
    private volatile Reading? _reading;

    internal NodeMeter(ConnectionServices services, AdvoCache.Log.EventLoops loops)
    {
        _services = services;
        Gauge("ready", "1: it takes writes and confirmed reads.", static now => now.Status.IsReady ? 1 : 0);
        Gauge("leader", "1: it leads the cluster.", _ => services.Node.IsLeading ? 1 : 0);
        Gauge("leader.known", "1: it knows the leader.", static now => now.Status.Leader is null ? 0 : 1);
        Gauge("cut_off", "1: no majority answers it, and it refuses its clients.", static now => now.Status.IsCutOff ? 1 : 0);
        Gauge("volume.full", "1: it holds writes back for want of room.", _ => services.Node.IsVolumeFull ? 1 : 0);
        Gauge("digest.differing", "The last log entry as of which the states of nodes differed; 0: none since the start.", static now => now.Status.DigestsDiffer);
        Gauge("raft.term", "Grows with every election.", static now => now.Status.Term);
        Counter("log.entries", "Entries of the log applied here.", static now => now.Status.LogEntry);
        Counter("changes", "Changes applied here, of all nodes' clients.", static now => now.Status.Applied.Value);
        _meter.CreateObservableGauge("advocache.follower.following", Following, description: "By node, on the leader. 0: it takes no entries.");
        _meter.CreateObservableGauge("advocache.follower.behind", Behind, description: "By node, on the leader: entries of the log that it has not got yet.");

        Gauge("sheets", "In the whole cluster.", static now => now.Status.Sheets);
        Gauge("sessions", "In the whole cluster.", static now => now.Status.Sessions);
        Gauge("keys", "In all sheets.", static now => now.Keys);
        Gauge("slots.free", "Kept for keys that are gone, until their sheets grow again or are shrunk.", static now => now.FreeSlots);
        Gauge("data", "Keys and values of all sheets.", static now => now.Bytes, "By");
        Gauge("locks", "What the locks of all sheets take. From an eighth of the data limit on, sheets with many may be refused new ones.", _ => services.Node.LockBytes, "By");
        Gauge("data.limit", "Over it, with 64 bytes for each key, the largest sheets lose keys while this node leads.", _ => services.Node.MaxDataBytes, "By");
        Counter("evictions", "Keys that went because their sheet, or the memory for all of them, was full.", static now => now.Uses.Evictions);
        Counter("expirations", "Keys whose time to live was over.", static now => now.Uses.Expirations);

        Gauge("connections", "Clients of this node.", _ => services.Broadcaster.Connections);
        Gauge("requests.pending", "Requests of this node that wait for the log.", static now => now.Status.Pending);
        _meter.CreateObservableCounter("advocache.requests", services.Counts.ByAction, description: "By action.");
        _meter.CreateObservableCounter("advocache.refusals", services.Counts.ByCode, description: "By error code.");
        Counter("batches", "Messages that came as a batch of requests.", _ => services.Counts.Batches);
        Counter("hits", "Gets here that found their key.", static now => now.Uses.Hits);
        Counter("misses", "Gets here that found no key.", static now => now.Uses.Misses);
        Gauge("requests_behind_locks", "What requests take that stand behind a waiting lock, beyond 16 KiB for each client.", _ => services.MessagesAside.TakenBytes, "By");
        Counter("slow_clients", "Clients that were cut off because too much waited for them.", _ => services.Counts.TooSlow);
        Counter("writer_pauses", "How often a writer was slowed because clients of its sheet were far behind.", _ => services.Counts.WriterPauses);
        Counter("bcrypt.runs", "Passwords hashed here.", _ => services.Passwords.Runs);
        _meter.CreateObservableCounter("advocache.password_wait", () => services.Passwords.Waits.Total.TotalSeconds, "s", "How long right passwords have waited here. Sheets linger so much longer.");
        Counter("event_loop.moves", "How often a thread that serves clients did not run under load, and was sent to another processor.", _ => loops.Moves);
        _meter.CreateObservableCounter("advocache.event_loop.busy", () => loops.Busy.TotalSeconds, "s", "How long the threads that serve clients have worked, on average.");
    }

    public void Dispose() => _meter.Dispose();

    /// <summary>From now on the instruments show nothing older.</summary>
    internal void Refresh() => _reading = null;

    private Reading Now()
    {
        if (_reading is { } reading && Environment.TickCount64 - reading.At < ReadingIsGoodForMs)
            return reading;
        return _reading = Reading.Of(_services);
    }

    private void Gauge(string name, string description, Func<Reading, long> value, string? unit = null)
        => _meter.CreateObservableGauge("advocache." + name, () => value(Now()), unit, description);

    private void Counter(string name, string description, Func<Reading, long> value)
        => _meter.CreateObservableCounter("advocache." + name, () => value(Now()), description: description);

    private IEnumerable<Measurement<long>> Following()
        => Now().Status.Followers.Select(static follower => new Measurement<long>(follower.Behind is null ? 0 : 1, new KeyValuePair<string, object?>("node", follower.Name)));

    private IEnumerable<Measurement<long>> Behind()
        => Now().Status.Followers
            .Where(static follower => follower.Behind is not null)
            .Select(static follower => new Measurement<long>(follower.Behind ?? 0, new KeyValuePair<string, object?>("node", follower.Name)));
}
