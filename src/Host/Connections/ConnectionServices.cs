using AdvoCache.Core;
using AdvoCache.Host.Actions;
using AdvoCache.Host.Fanout;
using AdvoCache.Host.Frames;
using AdvoCache.Host.Metrics;
using AdvoCache.Host.Passwords;
using AdvoCache.Log;

namespace AdvoCache.Host.Connections;

/// <summary>What all connections of a node share.</summary>
internal sealed class ConnectionServices
{
    private long _lastSession;
    private int _admitted;
    private int _leaving;
    private string? _chosenUrl;

    internal ConnectionServices(Settings settings, CacheNode node, Broadcaster broadcaster, PasswordWorkers passwords, OutboxWriters writers)
    {
        Settings = settings;
        Node = node;
        Broadcaster = broadcaster;
        Passwords = passwords;
        Writers = writers;
        OutboxLimits = new(settings.OutboxLimitBytes, Math.Max(settings.OutboxLimitBytes, settings.MaxDataBytes / 4));
        LargeMessages = new(Math.Max(settings.MaxMessageBytes, settings.MaxDataBytes / 4), TimeProvider.System);
        MessagesAside = new(Math.Max(settings.MaxMessageBytes, settings.MaxDataBytes / 8), TimeProvider.System);
        Contents = new(entries => node.Read(entries, static (_, lent) => lent.CopyNext()), TimeProvider.System);
        Reads = new(node, broadcaster.Uses);
    }

    internal Settings Settings { get; }

    internal CacheNode Node { get; }

    internal Broadcaster Broadcaster { get; }

    internal OutboxWriters Writers { get; }

    internal OutboxLimits OutboxLimits { get; }

    internal WriteShare WriteShare { get; } = new();

    /// <summary>Needs no disposal: it has no timer, and nobody waits once the connections are gone.</summary>
    internal MessageLimit LargeMessages { get; }

    /// <summary>For those behind a lock that waits. Not <see cref="LargeMessages"/>, since that may take hours.</summary>
    internal MessageLimit MessagesAside { get; }

    /// <summary>For what clients send. Not those of <see cref="Writers"/>: a buffer that has held a request is never written to a socket.</summary>
    internal PartBuffers MessageBuffers { get; } = new();

    internal SheetContents Contents { get; }

    internal PasswordWorkers Passwords { get; }

    internal Reads Reads { get; }

    internal ClientCounts Counts { get; } = new();

    /// <summary>Cancelled when the node stops soon: it takes no new clients. Needs no disposal, as it has no timer.</summary>
    internal CancellationTokenSource Stopping { get; } = new();

    internal bool IsStopping => Stopping.IsCancellationRequested;

    /// <summary>Takes on one more connection; false: there are as many as there may be. Those count until their last answers are taken.</summary>
    internal bool TryAdmit()
    {
        if (Interlocked.Increment(ref _admitted) <= Settings.MaxConnections)
            return true;
        Dismiss();
        return false;
    }

    internal void Dismiss() => Interlocked.Decrement(ref _admitted);

    /// <summary>Whether the log has the end of every session that left this node.</summary>
    internal bool AllHaveLeft => Volatile.Read(ref _leaving) == 0;

    /// <summary>Where clients reach the nodes.</summary>
    internal string[] ClientUrls => _chosenUrl is { } alone ? [alone] : [.. Node.Members.Select(static member => member.ClientUrl)];

    /// <summary>Where clients reach this node.</summary>
    internal byte[] SelfUrl => UrlOf(Settings.Node);

    /// <summary>Where clients reach the leader; empty while there is none.</summary>
    internal byte[] LeaderUrl() => Node.Leader is { } leader ? UrlOf(leader.Name) : [];

    /// <summary>Tells the port that the system chose, for a node alone that asked for any.</summary>
    internal void ListensOn(string address)
    {
        if (Settings.HttpPort == 0 && Settings.Members.Count == 1)
            _chosenUrl = new UriBuilder(Settings.Self.ClientUrl) { Port = new Uri("http://" + address).Port }.Uri.ToString();
    }

    private byte[] UrlOf(string name)
    {
        var url = _chosenUrl ?? (Node.Members.FirstOrDefault(member => member.Name == name)?.ClientUrl) ?? Settings.Self.ClientUrl;
        return System.Text.Encoding.UTF8.GetBytes(url);
    }

    internal SessionId NewSession() => new(Node.Run, (ulong)Interlocked.Increment(ref _lastSession));

    /// <summary>Takes a session off its sheet, as often as it takes: a sheet must not keep a collaborator that is gone.</summary>
    /// <returns>Completes when the first try is over, with success or without.</returns>
    internal Task LeaveAsync(SessionId session, bool goodbye, Precedence precedence)
    {
        Interlocked.Increment(ref _leaving);
        var leaving = new Leaving(this, session, goodbye ? 0 : (long)Settings.SheetLinger.TotalMilliseconds, precedence);
        leaving.Submit();
        return leaving.Tried;
    }

    private sealed class Leaving(ConnectionServices services, SessionId session, long linger, Precedence precedence) : Submission
    {
        private static readonly TimeSpan RetryAfter = TimeSpan.FromMilliseconds(500);

        private readonly TaskCompletionSource _tried = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal Task Tried => _tried.Task;

        internal void Submit()
        {
            if (!services.Node.TrySubmit(new CloseSession(linger), session, this, precedence))
                Failed(maybe: false);
        }

        // It is gone, or unknown because its node was given up: either way it holds nothing any more.
        protected override void Applied(in Reply reply)
        {
            Interlocked.Decrement(ref services._leaving);
            _tried.TrySetResult();
        }

        protected override void Failed(bool maybe)
        {
            _tried.TrySetResult();
            // When this process ends, the cluster ends its sessions by itself.
            if (!services.Node.IsStopping)
                _ = Task.Delay(RetryAfter).ContinueWith(_ => Submit(), TaskScheduler.Default);
        }
    }
}
