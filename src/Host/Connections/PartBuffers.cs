using System.Buffers;
using Microsoft.Extensions.ObjectPool;

namespace AdvoCache.Host.Connections;

/// <summary>
/// Buffers for what a connection holds for a moment: a part of a deferred message until it is written, a long request until it is handled. One of its own would grow
/// by doubling each time, or stay with a client that is idle. They come empty; who has returned one may not look at it again.
/// </summary>
internal sealed class PartBuffers() : DefaultObjectPool<ArrayBufferWriter<byte>>(new Policy())
{
    /// <summary>A buffer that a large value has made larger is not kept: a slow client could hold it, and no limit counts that.</summary>
    private const int KeptBytes = 4 * IDeferredMessage.PartBytes;

    private sealed class Policy : IPooledObjectPolicy<ArrayBufferWriter<byte>>
    {
        // Small at first: in a crowd of slow clients each has a new one, and most sheets are small.
        public ArrayBufferWriter<byte> Create() => new(1024);

        public bool Return(ArrayBufferWriter<byte> obj)
        {
            obj.ResetWrittenCount();
            return obj.Capacity <= KeptBytes;
        }
    }
}
