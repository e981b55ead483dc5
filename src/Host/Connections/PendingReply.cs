using System.Buffers.Text;
using AdvoCache.Core;
using AdvoCache.Log;
using AdvoCache.Wire;

namespace AdvoCache.Host.Connections;

/// <summary>
/// The reply that a client's write will have once the log has answered: what it must repeat of the request, in a buffer of its own.
/// Taken from its connection's pool and put back when the reply is queued.
/// </summary>
internal sealed class PendingReply(ClientConnection connection) : Submission
{
    private const int FirstBytes = 128;
    private const int KeptBytes = 4096;

    private byte[] _text = new byte[FirstBytes];
    private int _keyLength;
    private int _idLength;
    private RequestAction _action;

    internal int BufferBytes => _text.Length;

    private ReadOnlySpan<byte> Key => _text.AsSpan(0, _keyLength);

    private ReadOnlySpan<byte> Id => _text.AsSpan(_keyLength, _idLength);

    internal void Prepare(RequestAction action, ReadOnlySpan<byte> key, ReadOnlySpan<byte> id)
    {
        _action = action;
        _keyLength = key.Length;
        _idLength = id.Length;
        var length = key.Length + id.Length;
        if (_text.Length < length)
            _text = new byte[length];
        key.CopyTo(_text);
        id.CopyTo(_text.AsSpan(key.Length));
    }

    protected override void Applied(in Reply reply)
    {
        if (reply.IsQueued)
        {
            if (!connection.LockWait.TryPut(this))
                Refuse();
            return;
        }
        Span<byte> digits = stackalloc byte[Increment.MostDigits];
        scoped var fields = new ReplyFields { Success = reply.Succeeded, Id = Id };
        if (reply.Succeeded)
            Describe(reply, ref fields, digits);
        else
            Refusals.Describe(reply, Key, ref fields);
        connection.AnswerApplied(fields);
        if (reply.Refusal == Refusal.SessionUnknown)
            connection.EndWith(CloseCodes.ServiceRestart, "this session is lost, reconnect"u8);
        Return(reply.Succeeded);
    }

    /// <summary>What became of the lock that the session was queued for.</summary>
    internal void Decided(in Event happened) => Applied(happened.Lock is { } held
        ? new(Refusal.None, happened.Index, held.Token.Value)
        : new Reply(Refusal.LockHeld, happened.Index));

    /// <summary>The client is sent away while it waits for a lock, which it may be given before its session has ended.</summary>
    internal void Refuse() => Fail(Refusals.EndingText, maybe: true);

    /// <summary>Nobody is there to be answered.</summary>
    internal void Drop() => Return(succeeded: false);

    protected override void Failed(bool maybe) => Fail(Refusals.UnavailableText(connection.Node), maybe);

    private void Fail(ReadOnlySpan<byte> why, bool maybe)
    {
        connection.Answer(new() { Id = Id, Error = why, Code = ErrorCode.Unavailable, Maybe = maybe });
        connection.Flush();
        Return(succeeded: false);
    }

    /// <param name="reply">The log's answer.</param>
    /// <param name="fields">Takes what the client is told.</param>
    /// <param name="digits">Room for a number.</param>
    private void Describe(in Reply reply, ref ReplyFields fields, Span<byte> digits)
    {
        fields.Index = reply.Index.Value;
        switch (_action)
        {
            case RequestAction.Set or RequestAction.SetNull:
                fields.Key = Key;
                fields.Version = reply.Index.Value;
                fields.HasVersion = true;
                break;
            case RequestAction.Increment:
                Utf8Formatter.TryFormat(reply.Number, digits, out var length);
                fields.Key = Key;
                fields.Value = digits[..length];
                fields.Version = reply.Index.Value;
                fields.HasVersion = true;
                break;
            case RequestAction.Delete:
                fields.Key = Key;
                fields.Deleted = 1;
                break;
            case RequestAction.DeletePrefix or RequestAction.DeleteSuffix:
                fields.Deleted = reply.Number;
                break;
            case RequestAction.Lock:
                fields.Key = Key;
                fields.Token = reply.Number;
                break;
            default:
                fields.Key = Key;
                break;
        }
    }

    private void Return(bool succeeded)
    {
        if (_action == RequestAction.Lock)
            connection.LockWait.WasGranted = succeeded;
        if (_text.Length > KeptBytes)
            _text = new byte[FirstBytes];
        connection.Finished(this);
    }
}
