using System.Buffers;

namespace AdvoCache.Host.Connections;

/// <summary>A message that is encoded when its turn to be sent comes, from data that does not change, part by part.</summary>
internal interface IDeferredMessage
{
    /// <summary>A part that has so much is full.</summary>
    const int PartBytes = 32 * 1024;

    /// <summary>No part is written before this has ended.</summary>
    Task Ready => Task.CompletedTask;

    /// <summary>Writes the next part; answers whether another follows.</summary>
    bool WritePart(ArrayBufferWriter<byte> output);
}
