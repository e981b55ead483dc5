using System.Text;
using AdvoCache.Core;
using AdvoCache.Host.Connections;
using AdvoCache.Log;
using AdvoCache.Wire;

namespace AdvoCache.Host.Actions;

/// <summary>Opens a sheet: the password is verified (or, for a new sheet, hashed) beside the log, then the log decides.</summary>
internal static class Opening
{
    /// <summary>The longest password in bytes; all of them count.</summary>
    internal const int MaxPasswordBytes = 1024;

    /// <summary>The longest name of a sheet or a lock in bytes. Neither is evicted, so what they take is not for each client to choose.</summary>
    internal const int MaxNameBytes = 2048;

    /// <summary>Each further attempt means that somebody else made or remade the sheet in between.</summary>
    private const int MaxAttempts = 5;

    /// <summary>Longer than a password takes that need not queue: what a client sends behind its open is seldom put aside.</summary>
    private static readonly TimeSpan ReadOnAfter = TimeSpan.FromSeconds(1);

    internal static async ValueTask OpenAsync(ClientConnection connection, Request request)
    {
        await connection.SettleAsync();
        if (connection.Opened is { } opened)
            connection.Refuse(ErrorCode.AlreadyOpen, "already in sheet: " + Encoding.UTF8.GetString(opened.Name));
        else if (connection.IsReplica)
            connection.Refuse(ErrorCode.BadRequest, "this connection is registered as a replica"u8);
        else if (request.Sheet.IsEmpty || request.Password.IsEmpty)
            connection.Refuse(ErrorCode.BadRequest, "sheet and password required"u8);
        else if (request.Password.Length > MaxPasswordBytes)
            connection.Refuse(ErrorCode.BadRequest, "password longer than 1024 bytes"u8);
        else if (request.Sheet.Length > MaxNameBytes)
            connection.Refuse(ErrorCode.BadRequest, "sheet name longer than 2048 bytes"u8);
        else if (!request.Replaces.IsEmpty && SessionName.Parse(request.Replaces.Span) is null)
            connection.Refuse(ErrorCode.BadRequest, "replaces must be the session of an earlier open"u8);
        else
        {
            connection.MayComeBack = request.Linger;
            await OpenUnlessStoppingAsync(connection, new(request));
        }
    }

    /// <summary>A node that stops waits for no password: checking those gives way to all other work.</summary>
    private static async Task OpenUnlessStoppingAsync(ClientConnection connection, OpenRequest request)
    {
        var stopping = connection.Services.Stopping.Token;
        try
        {
            await OpenAsync(connection, request, stopping);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            connection.Refuse(request.Id, ErrorCode.Unavailable, "unavailable: this node stops, use another"u8);
            connection.EndWith(CloseCodes.GoingAway, Refusals.StoppingReason);
        }
    }

    private static async Task OpenAsync(ClientConnection connection, OpenRequest request, CancellationToken stopping)
    {
        var services = connection.Services;
        var node = services.Node;
        stopping.ThrowIfCancellationRequested();
        // Without this, a lagging follower would verify against the password of a sheet that is gone.
        if (!await node.PassReadBarrierAsync())
        {
            connection.Refuse(request.Id, ErrorCode.Unavailable, Refusals.UnavailableText(node));
            if (node.IsCutOff)
                connection.EndWith(CloseCodes.TryAgainLater, Refusals.CutOffReason);
            return;
        }
        var hash = node.Read(request.Sheet, static (store, wanted) => store.TryFindSheet(wanted, out var sheet) ? sheet.PasswordHash : null);
        if (hash is null && !request.Create)
        {
            RefuseMissing(connection, request);
            return;
        }
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            if (hash is null)
                hash = await HashAsync(connection, request, stopping);
            else if (!await VerifyOrRefuseAsync(connection, request, hash, stopping))
                return;
            if (hash is null)
            {
                RefuseTooMany(connection, request);
                return;
            }

            connection.ProposedSession = services.NewSession();
            var pending = new PendingOpen(connection, request);
            var outcome = TrySubmit(connection, request, new(request.Sheet, hash, services.Settings.CacheCapacity), pending) ? await pending.Outcome : null;
            if (outcome is { Succeeded: true })
                return;
            if (outcome is { Refusal: Refusal.SheetNotFound })
            {
                connection.ProposedSession = SessionId.None;
                RefuseMissing(connection, request);
                return;
            }
            if (outcome is not { Refusal: Refusal.OtherPasswordHash, Sheet: { } other })
            {
                RefuseForNow(connection, request, pending.IsInDoubt);
                return;
            }
            connection.ProposedSession = SessionId.None;
            hash = other.PasswordHash;
        }
        RefuseForNow(connection, request, maybe: false);
    }

    /// <summary>A new sheet is made also for a client that has left: its next try would else begin at the end of the queue.</summary>
    private static async Task<byte[]?> HashAsync(ClientConnection connection, OpenRequest request, CancellationToken stopping)
    {
        var hashing = connection.Services.Passwords.HashAsync(request.Sheet, request.Password).WaitAsync(stopping);
        await StaysForAsync(connection, hashing);
        return await hashing;
    }

    /// <summary>A client that gives up frees its connection's place at once. The check goes on, so that its next try finds the answer.</summary>
    private static async Task<bool> VerifyOrRefuseAsync(ClientConnection connection, OpenRequest request, byte[] hash, CancellationToken stopping)
    {
        var verifying = connection.Services.Passwords.VerifyAsync(request.Password, hash).WaitAsync(stopping);
        if (!await StaysForAsync(connection, verifying))
        {
            connection.Refuse(request.Id, ErrorCode.Unavailable, "unavailable: the connection ended before its password was checked"u8);
            return false;
        }
        switch (await verifying)
        {
            case true:
                return true;
            case false:
                connection.Refuse(request.Id, ErrorCode.InvalidPassword, "invalid password"u8);
                connection.EndWith(CloseCodes.PolicyViolation, "invalid password"u8);
                return false;
            case null:
                RefuseTooMany(connection, request);
                return false;
        }
    }

    /// <summary>Reads on when bcrypt takes long, or each end would miss the other's answers to its pings. False: the connection ends, and nothing was asked behind the open.</summary>
    private static async Task<bool> StaysForAsync(ClientConnection connection, Task bcrypt)
    {
        await bcrypt.WaitAsync(ReadOnAfter, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return bcrypt.IsCompleted || await connection.StaysForAsync(bcrypt);
    }

    private static bool TrySubmit(ClientConnection connection, OpenRequest request, OpenSheet open, PendingOpen pending)
    {
        var (node, session) = (connection.Node, connection.ProposedSession);
        if (request.Replaces is { } replaced)
            return node.TrySubmit(new ReopenSheet(open, request.Create, replaced), session, pending);
        return request.Create ? node.TrySubmit(open, session, pending) : node.TrySubmit(new OpenExistingSheet(open.Name, open.PasswordHash), session, pending);
    }

    private static void RefuseMissing(ClientConnection connection, OpenRequest request) => connection.Refuse(request.Id, ErrorCode.NotFound, "sheet not found"u8);

    private static void RefuseTooMany(ClientConnection connection, OpenRequest request)
        => connection.Refuse(request.Id, ErrorCode.RateLimited, "too many passwords wait to be checked, try again"u8);

    /// <summary>The session may or may not come to be; a new connection starts from a clean slate.</summary>
    private static void RefuseForNow(ClientConnection connection, OpenRequest request, bool maybe)
    {
        connection.Answer(new() { Id = request.Id, Error = Refusals.UnavailableText(connection.Node), Code = ErrorCode.Unavailable, Maybe = maybe });
        connection.EndWith(CloseCodes.TryAgainLater, "unavailable, try again"u8);
    }

    /// <summary>Joins the connection to its sheet, and to its broadcasts at the very place in the log where the open stands.</summary>
    private sealed class PendingOpen(ClientConnection connection, OpenRequest request) : Submission
    {
        private readonly int _batchBytes = request.Batches ? Math.Min(MessageReader.MaxBatchBytes, connection.Services.Settings.MaxMessageBytes) : 0;
        private readonly TaskCompletionSource<Reply?> _outcome = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal Task<Reply?> Outcome => _outcome.Task;

        /// <summary>Whether it may have happened although there is no outcome.</summary>
        internal bool IsInDoubt { get; private set; }

        protected override void Applied(in Reply reply)
        {
            if (reply is { Succeeded: true, Sheet: { } sheet })
            {
                var services = connection.Services;
                connection.Opened = new(sheet.Number, request.Sheet, sheet.Entries.LongestValue);
                connection.BatchBytes = _batchBytes;
                services.Broadcaster.Attach(connection, connection.ProposedSession, sheet, request.Subscribe);
                connection.AnswerApplied(new()
                {
                    Success = true,
                    Sheet = request.Sheet,
                    Id = request.Id,
                    // Who comes back counts by the message that follows: until it has come, the client has heard no more than before.
                    Index = request.From is null ? reply.Index.Value : 0,
                    Session = SessionName.Of(connection.ProposedSession),
                    HasCluster = true,
                    Node = services.SelfUrl,
                    Leader = services.LeaderUrl(),
                    Nodes = services.ClientUrls,
                    BatchBytes = _batchBytes,
                });
                if (request.Subscribe)
                    services.Node.Read((this, sheet), static (store, open) => open.Item1.Begin(open.sheet, store));
            }
            _outcome.TrySetResult(reply);
        }

        /// <summary>Brings the client to this place in the log: by what it missed if that is known to be all, else by the whole sheet.</summary>
        private bool Begin(Sheet sheet, SheetStore store)
        {
            var services = connection.Services;
            var epoch = SheetEpoch.Of(store.ClusterId, sheet.Number);
            var missed = request.From?.Missed(sheet, store, services.Node.History, epoch, services.Settings.OutboxLimitBytes / 2);
            if (request.From is not null && missed is not null)
            {
                connection.Outbox.Deferred(new ResumeMessages(request.From, missed), missed.Bytes);
            }
            else
            {
                var content = services.Contents.Of(sheet, store, inOrder: false);
                connection.Outbox.Deferred(new SheetStateMessage(content, store.Index, epoch, connection.Over), content.Bytes);
            }
            if (request.From is not null)
                services.Broadcaster.TellIndexWhenIdle(connection);
            return missed is not null;
        }

        protected override void Failed(bool maybe)
        {
            IsInDoubt = maybe;
            _outcome.TrySetResult(null);
        }
    }
}
