using System.Text;
using System.Threading.Channels;
using AdvoCache.Host.Threading;
using AdvoCache.Log;

namespace AdvoCache.Host.Passwords;

/// <summary>
/// Hashes and verifies passwords on threads of their own, half as many as processors, so that a storm of opens delays opens and nothing else.
/// Equal questions are asked once, and none whose answer this or another node knows.
/// </summary>
/// <remarks>bcrypt (Provos and Mazières, 1999) over SHA-384 of the password, so that bytes behind the 72nd count too.</remarks>
internal sealed class PasswordWorkers : IDisposable
{
    /// <summary>Questions that may wait; beyond, the client is told to try again.</summary>
    internal const int MaxWaiting = 1024;

    /// <summary>Different passwords for one sheet that may wait: guessing at one sheet delays the others' opens by no more than these.</summary>
    internal const int MaxWaitingPerSheet = 8;

    private const string Yes = "yes";
    private const string No = "no";

    private readonly int _cost;
    private readonly KnownPasswords _known;
    private readonly Channel<Action> _work = Channel.CreateBounded<Action>(MaxWaiting);
    private readonly Lock _gate = new();
    private readonly Dictionary<Fingerprint, Task<string?>> _asked = [];
    private readonly Dictionary<string, int> _waitingBySubject = new(StringComparer.Ordinal);
    private long _runs;

    internal PasswordWorkers(int cost, KnownPasswords known, PasswordWaits waits)
    {
        _cost = cost;
        _known = known;
        Waits = waits;
        for (var i = 0; i < int.Max(1, Environment.ProcessorCount / 2); i++)
            new Thread(Work) { IsBackground = true, Name = "passwords" }.Start();
    }

    /// <summary>How often bcrypt has run, each time for tens of milliseconds of a processor.</summary>
    internal long Runs => Interlocked.Read(ref _runs);

    /// <summary>Passwords that need no bcrypt any more.</summary>
    internal int Known => _known.Count;

    internal PasswordWaits Waits { get; }

    public void Dispose() => _work.Writer.TryComplete();

    /// <summary>The hash for a new sheet; null when too many wait already. Equal openers of one sheet share one.</summary>
    internal async Task<byte[]?> HashAsync(byte[] sheet, string password)
    {
        var hash = await AskOnceAsync("new sheet " + Convert.ToHexString(sheet), password, () => Hash(password));
        return hash is null ? null : Encoding.ASCII.GetBytes(hash);
    }

    /// <summary>Whether the password is the one behind the hash; null when too many wait already.</summary>
    internal async Task<bool?> VerifyAsync(string password, byte[] hash)
    {
        var text = Encoding.ASCII.GetString(hash);
        if (_known.Contains(text, password))
            return true;
        var began = Waits.Began();
        var answer = await AskOnceAsync(text, password, () =>
        {
            if (!Verify(text, password))
                return No;
            Waits.Ended(began);
            return Yes;
        });
        return answer is null ? null : answer == Yes;
    }

    private string Hash(string password)
    {
        Interlocked.Increment(ref _runs);
        var hash = BCrypt.Net.BCrypt.EnhancedHashPassword(password, _cost);
        _known.Add(hash, password);
        return hash;
    }

    private bool Verify(string hash, string password)
    {
        // Another node may have told while the question waited.
        if (_known.Contains(hash, password))
            return true;
        Interlocked.Increment(ref _runs);
        if (!BCrypt.Net.BCrypt.EnhancedVerify(password, hash))
            return false;
        _known.Add(hash, password);
        return true;
    }

    /// <summary>Queues a question about a subject unless the same one waits already; null when the queue, or the subject's share of it, is full.</summary>
    private Task<string?> AskOnceAsync(string subject, string password, Func<string> work)
    {
        var question = _known.FingerprintOf(subject, password);
        lock (_gate)
        {
            if (_asked.TryGetValue(question, out var asked))
                return asked;
            var waiting = _waitingBySubject.GetValueOrDefault(subject);
            if (waiting >= MaxWaitingPerSheet)
                return Task.FromResult<string?>(null);
            var answer = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
            if (!_work.Writer.TryWrite(() => Answer(question, subject, work, answer)))
                return Task.FromResult<string?>(null);
            _waitingBySubject[subject] = waiting + 1;
            _asked.Add(question, answer.Task);
            return answer.Task;
        }
    }

    private void Answer(Fingerprint question, string subject, Func<string> work, TaskCompletionSource<string?> answer)
    {
        try
        {
            answer.SetResult(work());
        }
        catch (Exception failure)
        {
            answer.SetException(failure);
        }
        lock (_gate)
        {
            _asked.Remove(question);
            if (--_waitingBySubject[subject] == 0)
                _waitingBySubject.Remove(subject);
        }
    }

    private void Work()
    {
        BackgroundPriority.Take();
        var reader = _work.Reader;
        while (reader.WaitToReadAsync().AsTask().GetAwaiter().GetResult())
        {
            while (reader.TryRead(out var work))
                work();
        }
    }
}
