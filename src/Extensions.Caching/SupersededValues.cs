using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using AdvoCache.Client;

namespace AdvoCache.Extensions.Caching;

/// <summary>
/// Values that this process has set out to overwrite or remove. When that fails the local copy has them again, and a cache in front that makes up for the write later would
/// keep them for good. Invariant: a note lives as long as the client holds that very value.
/// </summary>
internal sealed class SupersededValues(AdvoCacheClient client)
{
    private readonly ConditionalWeakTable<byte[], object?> _values = [];

    /// <summary>Notes the present value of a key of the sheet.</summary>
    internal void Add(string key)
    {
        if (client.TryPeekRaw(key, out var json) && ArrayOf(json) is { } value)
            _values.TryAdd(value, null);
    }

    internal bool Contains(ReadOnlyMemory<byte> json) => ArrayOf(json) is { } value && _values.TryGetValue(value, out _);

    /// <summary>Each write of a key has an array of its own, so notes that are tied to the array end with that value.</summary>
    private static byte[]? ArrayOf(ReadOnlyMemory<byte> json) => MemoryMarshal.TryGetArray(json, out var stored) ? stored.Array : null;
}
