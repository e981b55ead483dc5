using System.Buffers.Text;
using AdvoCache.Client.NearCaching;
using AdvoCache.Client.Sessions;
using AdvoCache.Client.Wire;

namespace AdvoCache.Client.Writing;

/// <summary>An addition to what a key has. Only the cluster knows the sum, so it shows in the near cache, if there is one, with the answer.</summary>
internal sealed class IncrementRequest(byte[] message, string key, NearCache? cache) : PendingRequest(message)
{
    private readonly Outcome<long> _sum = new();

    internal Task<long> Sum => _sum.Task;

    /// <summary>Twice would count twice.</summary>
    internal override bool MayRepeat => false;

    internal override void Answered(in ServerMessage reply)
    {
        if (!reply.Success)
        {
            _sum.FailObserved(reply.ToException());
        }
        else if (Utf8Parser.TryParse(reply.Value, out long sum, out _))
        {
            cache?.Take(key, reply.Value);
            _sum.TrySetResult(sum);
        }
        else
        {
            _sum.FailObserved(new AdvoCacheException("The answer was not understood."));
        }
    }

    internal override void Failed(AdvoCacheException why) => _sum.FailObserved(why);

    internal override void GiveUp() => _sum.FailObserved(AdvoCacheException.NotInTime(maybe: true));
}
