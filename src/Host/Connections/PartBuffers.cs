using System.Buffers;
using Microsoft.Extensions.ObjectPool;

namespace AdvoCache.Host.Connections;

/// <summary>Buffers in which a part of a deferred message lies until it is written. One of its own would grow by doubling for each client that opens a sheet.</summary>
internal sealed class PartBuffers() : DefaultObjectPool<ArrayBufferWriter<byte>>(new Policy())
{
    /// <summary>A buffer that a large value has made larger is not kept.</summary>
    private const int KeptBytes = 4 * IDeferredMessage.PartBytes;

    private sealed class Policy : IPooledObjectPolicy<ArrayBufferWriter<byte>>
    {
        // Small at first: in a crowd of slow clients each has a new one, and most sheets are small.
        public ArrayBufferWriter<byte> Create() => new(1024);

        public bool Return(ArrayBufferWriter<byte> obj) => obj.Capacity <= KeptBytes;
    }
}
