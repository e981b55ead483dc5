using System.Runtime.InteropServices;
using AdvoCache.Core;

namespace AdvoCache.Tests.Core.State;

/// <summary>The seed is drawn, so a pair of keys may collide by chance; five pairs among 256 keys do not.</summary>
public sealed class Utf8ComparerTests
{
    private const int Keys = 256;

    [Fact]
    public void Keys_that_collide_for_any_seed_of_xxHash32_are_spread()
    {
        // A lane takes every fourth word, as rotl(lane + word * Prime2, 13) * Prime1. The fifth word takes back what the first has added.
        const uint Prime1 = 2654435761;
        const uint InverseOfPrime2 = 3066638151;
        AssertSpread(static number => MemoryMarshal.AsBytes<uint>([number * InverseOfPrime2, 0, 0, 0, 0 - ((number << 13) * Prime1 * InverseOfPrime2), 0, 0, 0]).ToArray());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(9)]
    public void The_last_byte_counts(int length) => AssertSpread(number => [.. new byte[length - 1], (byte)number]);

    [Fact]
    public void The_length_counts() => AssertSpread(static number => new byte[number]);

    private static void AssertSpread(Func<uint, byte[]> keyOf)
        => Assert.InRange(Enumerable.Range(0, Keys).DistinctBy(number => Utf8Comparer.Instance.GetHashCode(keyOf((uint)number))).Count(), Keys - 4, Keys);
}
