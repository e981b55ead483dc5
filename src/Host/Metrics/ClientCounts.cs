using System.Diagnostics.Metrics;
using System.Text;
using System.Text.Json;
using AdvoCache.Wire;

namespace AdvoCache.Host.Metrics;

/// <summary>What clients have asked of this node since it started, and what became of some. Thread-safe.</summary>
internal sealed class ClientCounts
{
    private readonly long[] _asked = new long[Enum.GetValues<RequestAction>().Length];
    private readonly long[] _refused = new long[Enum.GetValues<ErrorCode>().Length];

    private long _batches;
    private long _tooSlow;
    private long _writerPauses;

    internal long Batches => Volatile.Read(ref _batches);

    /// <summary>Clients that were cut off because too much waited for them.</summary>
    internal long TooSlow => Volatile.Read(ref _tooSlow);

    /// <summary>See <see cref="Fanout.Backpressure"/>.</summary>
    internal long WriterPauses => Volatile.Read(ref _writerPauses);

    internal void Asked(RequestAction action) => Interlocked.Increment(ref _asked[(int)action]);

    internal void ReceivedBatch() => Interlocked.Increment(ref _batches);

    internal void Refused(ErrorCode code) => Interlocked.Increment(ref _refused[(int)code]);

    internal void PausedWriter() => Interlocked.Increment(ref _writerPauses);

    internal void CutOffAsTooSlow() => Interlocked.Increment(ref _tooSlow);

    /// <summary>Requests by action; those without a known one are <c>unknown</c>.</summary>
    internal IEnumerable<Measurement<long>> ByAction()
    {
        var unknown = Volatile.Read(ref _asked[(int)RequestAction.None]) + Volatile.Read(ref _asked[(int)RequestAction.Unknown]);
        yield return new(unknown, new KeyValuePair<string, object?>("action", "unknown"));
        for (var action = RequestAction.Open; (int)action < _asked.Length; action++)
            yield return new(Volatile.Read(ref _asked[(int)action]), new KeyValuePair<string, object?>("action", JsonNamingPolicy.SnakeCaseLower.ConvertName(action.ToString())));
    }

    /// <summary>Refusals by error code.</summary>
    internal IEnumerable<Measurement<long>> ByCode()
    {
        for (var code = ErrorCode.InvalidJson; (int)code < _refused.Length; code++)
            yield return new(Volatile.Read(ref _refused[(int)code]), new KeyValuePair<string, object?>("code", Encoding.UTF8.GetString(ErrorCodes.Utf8(code))));
    }
}
