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
            await OpenUnlessStoppingAsync(connection, request);
    }

    /// <summary>A node that stops waits for no password: checking those gives way to all other work.</summary>
    private static async Task OpenUnlessStoppingAsync(ClientConnection connection, Request request)
    {
        var stopping = connection.Services.Stopping.Token;
        try
        {
            await OpenAsync(connection, request, request.Sheet.ToArray(), Encoding.UTF8.GetString(request.Password.Span), stopping);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            connection.Refuse(ErrorCode.Unavailable, "unavailable: this node stops, use another"u8);
            connection.EndWith(CloseCodes.GoingAway, Refusals.StoppingReason);
        }
    }

    private static async Task OpenAsync(ClientConnection connection, Request request, byte[] name, string password, CancellationToken stopping)
    {
        var services = connection.Services;
        var node = services.Node;
        connection.MayComeBack = request.Linger;
        stopping.ThrowIfCancellationRequested();
        // Without this, a lagging follower would verify against the password of a sheet that is gone.
        if (!await node.PassReadBarrierAsync())
        {
            connection.Refuse(ErrorCode.Unavailable, Refusals.UnavailableText(node));
            if (node.IsCutOff)
                connection.EndWith(CloseCodes.TryAgainLater, Refusals.CutOffReason);
            return;
        }
        var hash = node.Read(name, static (store, wanted) => store.TryFindSheet(wanted, out var sheet) ? sheet.PasswordHash : null);
        if (hash is null && !request.Create)
        {
            RefuseMissing(connection);
            return;
        }
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            if (hash is null)
                hash = await services.Passwords.HashAsync(name, password).WaitAsync(stopping);
            else if (await services.Passwords.VerifyAsync(password, hash).WaitAsync(stopping) is var verified && verified is not true)
            {
                RefusePassword(connection, isWrong: verified is false);
                return;
            }
            if (hash is null)
            {
                RefusePassword(connection, isWrong: false);
                return;
            }

            connection.ProposedSession = services.NewSession();
            var pending = new PendingOpen(connection, name, request);
            var outcome = TrySubmit(connection, request, new(name, hash, services.Settings.CacheCapacity), pending) ? await pending.Outcome : null;
            if (outcome is { Succeeded: true })
                return;
            if (outcome is { Refusal: Refusal.SheetNotFound })
            {
                connection.ProposedSession = SessionId.None;
                RefuseMissing(connection);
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

    private static bool TrySubmit(ClientConnection connection, Request request, OpenSheet open, PendingOpen pending)
    {
        var (node, session) = (connection.Node, connection.ProposedSession);
        if (SessionName.Parse(request.Replaces.Span) is { } replaced)
            return node.TrySubmit(new ReopenSheet(open, request.Create, replaced), session, pending);
        return request.Create ? node.TrySubmit(open, session, pending) : node.TrySubmit(new OpenExistingSheet(open.Name, open.PasswordHash), session, pending);
    }

    private static void RefuseMissing(ClientConnection connection) => connection.Refuse(ErrorCode.NotFound, "sheet not found"u8);

    private static void RefusePassword(ClientConnection connection, bool isWrong)
    {
        if (isWrong)
        {
            connection.Refuse(ErrorCode.InvalidPassword, "invalid password"u8);
            connection.EndWith(CloseCodes.PolicyViolation, "invalid password"u8);
        }
        else
        {
            connection.Refuse(ErrorCode.RateLimited, "too many passwords wait to be checked, try again"u8);
        }
    }

    /// <summary>The session may or may not come to be; a new connection starts from a clean slate.</summary>
    private static void RefuseForNow(ClientConnection connection, Request request, bool maybe)
    {
        connection.Answer(new() { Id = request.Id.Span, Error = Refusals.UnavailableText(connection.Node), Code = ErrorCode.Unavailable, Maybe = maybe });
        connection.EndWith(CloseCodes.TryAgainLater, "unavailable, try again"u8);
    }

    /// <summary>Joins the connection to its sheet, and to its broadcasts at the very place in the log where the open stands.</summary>
    private sealed class PendingOpen(ClientConnection connection, byte[] name, Request request) : Submission
    {
        private readonly byte[] _id = request.Id.ToArray();
        private readonly bool _subscribes = request.Subscribe;
        private readonly int _batchBytes = request.Batches ? Math.Min(MessageReader.MaxBatchBytes, connection.Services.Settings.MaxMessageBytes) : 0;
        private readonly ResumePoint? _from = request is { Subscribe: true, Since: { } since } ? new(new(since), request.Epoch.ToArray()) : null;
        private readonly TaskCompletionSource<Reply?> _outcome = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal Task<Reply?> Outcome => _outcome.Task;

        /// <summary>Whether it may have happened although there is no outcome.</summary>
        internal bool IsInDoubt { get; private set; }

        protected override void Applied(in Reply reply)
        {
            if (reply is { Succeeded: true, Sheet: { } sheet })
            {
                var services = connection.Services;
                connection.Opened = new(sheet.Number, name, sheet.Entries.LongestValue);
                connection.BatchBytes = _batchBytes;
                services.Broadcaster.Attach(connection, connection.ProposedSession, sheet, _subscribes);
                connection.AnswerApplied(new()
                {
                    Success = true,
                    Sheet = name,
                    Id = _id,
                    // Who comes back counts by the message that follows: until it has come, the client has heard no more than before.
                    Index = _from is null ? reply.Index.Value : 0,
                    Session = SessionName.Of(connection.ProposedSession),
                    HasCluster = true,
                    Node = services.SelfUrl,
                    Leader = services.LeaderUrl(),
                    Nodes = services.ClientUrls,
                    BatchBytes = _batchBytes,
                });
                if (_subscribes)
                    services.Node.Read((this, sheet), static (store, open) => open.Item1.Begin(open.sheet, store));
            }
            _outcome.TrySetResult(reply);
        }

        /// <summary>Brings the client to this place in the log: by what it missed if that is known to be all, else by the whole sheet.</summary>
        private bool Begin(Sheet sheet, SheetStore store)
        {
            var services = connection.Services;
            var epoch = SheetEpoch.Of(store.ClusterId, sheet.Number);
            var missed = _from?.Missed(sheet, store, services.Node.History, epoch, services.Settings.OutboxLimitBytes / 2);
            if (_from is not null && missed is not null)
            {
                connection.Outbox.Deferred(new ResumeMessages(_from, missed), missed.Bytes);
            }
            else
            {
                var content = services.Contents.Of(sheet, store, inOrder: false);
                connection.Outbox.Deferred(new SheetStateMessage(content, store.Index, epoch, connection.Over), content.Bytes);
            }
            if (_from is not null)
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
