using System.Runtime.InteropServices;

namespace AdvoCache.Core;

/// <summary>
/// Compares keys and names by their UTF-8 bytes, and lets a dictionary be asked with a span of a received frame.
/// The hash is seeded per process: it decides nothing but a bucket, and nothing ever walks a bucket order.
/// </summary>
public sealed class Utf8Comparer : IEqualityComparer<byte[]>, IAlternateEqualityComparer<ReadOnlySpan<byte>, byte[]>
{
    public static Utf8Comparer Instance { get; } = new();

    public bool Equals(byte[]? x, byte[]? y) => ReferenceEquals(x, y) || (x is not null && y is not null && x.AsSpan().SequenceEqual(y));

    public int GetHashCode(byte[] obj) => GetHashCode(obj.AsSpan());

    public bool Equals(ReadOnlySpan<byte> alternate, byte[] other) => alternate.SequenceEqual(other);

    /// <summary>
    /// The runtime's keyed hash for texts, Marvin, which takes bytes in pairs. Clients choose these bytes, and for <see cref="HashCode.AddBytes"/> they could choose
    /// ones that collide whatever its seed (docs/adr/0080).
    /// </summary>
    public int GetHashCode(ReadOnlySpan<byte> alternate)
    {
        var ofPairs = string.GetHashCode(MemoryMarshal.Cast<byte, char>(alternate), StringComparison.Ordinal);
        return alternate.Length % 2 == 0 ? ofPairs : HashCode.Combine(ofPairs, alternate[^1]);
    }

    public byte[] Create(ReadOnlySpan<byte> alternate) => alternate.ToArray();
}
