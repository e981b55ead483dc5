using System.Buffers;

namespace AdvoCache.Host.Connections;

/// <summary>Several messages in a row that are encoded when their turn to be sent comes, from data that does not change.</summary>
internal interface IDeferredMessages
{
    /// <summary>Writes the next message; false when there is none left.</summary>
    bool TryWriteNext(IBufferWriter<byte> output);
}
