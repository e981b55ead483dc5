using System.Buffers;
using AdvoCache.Core;
using AdvoCache.Wire;

namespace AdvoCache.Host.Connections;

/// <summary>The replies to gets that were read at one index. Their values stay where they are in the store, which has lent them.</summary>
internal sealed class GetReplies(List<(FoundValue Found, byte[] Id)> gets, LogIndex index, Loan loan) : IDeferredMessages
{
    private int _next;

    public bool TryWriteNext(IBufferWriter<byte> output)
    {
        if (_next == gets.Count)
        {
            loan.Return();
            return false;
        }
        var (found, id) = gets[_next++];
        Messages.WriteReply(output, found.ToReply(id, index));
        return true;
    }
}
