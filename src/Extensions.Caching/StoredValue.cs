using System.Runtime.InteropServices;

namespace AdvoCache.Extensions.Caching;

/// <summary>A value as the client's local copy holds it.</summary>
internal static class StoredValue
{
    /// <summary>Each write of a key has an array of its own, so notes that are tied to the array end with that value.</summary>
    internal static byte[]? ArrayOf(ReadOnlyMemory<byte> json) => MemoryMarshal.TryGetArray(json, out var stored) ? stored.Array : null;
}
