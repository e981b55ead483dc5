using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using Arm = System.Runtime.Intrinsics.Arm;
using X86 = System.Runtime.Intrinsics.X86;

namespace AdvoCache.Log;

/// <summary>
/// CRC-32C (Castagnoli), as in RFC 3720, by the processor's instruction where it has one. That waits three steps for its own result, so three parts are
/// computed side by side and then put together (Gopal and others, "Fast CRC Computation for iSCSI Polynomial Using CRC32 Instruction", Intel, 2011).
/// </summary>
internal static class Crc32C
{
    private const int PartBytes = 336;
    private const uint Polynomial = 0x82F6_3B78;

    private static readonly ulong OverOnePart = PowerOfX((8 * PartBytes) - 33);
    private static readonly ulong OverTwoParts = PowerOfX((16 * PartBytes) - 33);

    private static bool HasInstructions
        => (X86.Sse42.X64.IsSupported && X86.Pclmulqdq.IsSupported) || (Arm.Crc32.Arm64.IsSupported && Arm.Aes.IsSupported && BitConverter.IsLittleEndian);

    /// <summary>Of the bytes, behind those whose checksum is <paramref name="before"/>.</summary>
    internal static uint Of(ReadOnlySpan<byte> bytes, uint before = 0)
    {
        var crc = ~before;
        for (; HasInstructions && bytes.Length >= 3 * PartBytes; bytes = bytes[(3 * PartBytes)..])
            crc = OfThreeParts(crc, MemoryMarshal.Cast<byte, ulong>(bytes[..(3 * PartBytes)]));
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
            crc = BitOperations.Crc32C(crc, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        foreach (var value in bytes)
            crc = BitOperations.Crc32C(crc, value);
        return ~crc;
    }

    private static uint OfThreeParts(uint crc, ReadOnlySpan<ulong> parts)
    {
        const int Steps = PartBytes / sizeof(ulong);
        var first = parts[..Steps];
        var second = parts.Slice(Steps, Steps);
        var third = parts.Slice(2 * Steps, Steps);
        var (crc2, crc3) = (0u, 0u);
        for (var i = 0; i < Steps; i++)
        {
            crc = Add(crc, first[i]);
            crc2 = Add(crc2, second[i]);
            crc3 = Add(crc3, third[i]);
        }
        // The instruction itself multiplies by the 33rd power of x, and takes the rest.
        return Add(0, Multiply(crc, OverTwoParts) ^ Multiply(crc2, OverOnePart)) ^ crc3;
    }

    /// <summary>In the native program <see cref="BitOperations"/> would ask for every word whether there is the instruction, and keep the sums in memory for that.</summary>
    private static uint Add(uint crc, ulong word)
        => X86.X86Base.IsSupported ? (uint)X86.Sse42.X64.Crc32(crc, word) : Arm.Crc32.Arm64.ComputeCrc32C(crc, word);

    /// <summary>Without carries.</summary>
    private static ulong Multiply(ulong left, ulong right)
        => X86.X86Base.IsSupported
            ? X86.Pclmulqdq.CarrylessMultiply(Vector128.CreateScalar(left), Vector128.CreateScalar(right), control: 0).ToScalar()
            : Arm.Aes.PolynomialMultiplyWideningLower(Vector64.Create(left), Vector64.Create(right)).ToScalar();

    /// <summary>Modulo the polynomial, its lowest bit that of the highest power.</summary>
    private static uint PowerOfX(int exponent)
    {
        var power = 1u << 31;
        for (; exponent > 0; exponent--)
            power = (power >> 1) ^ ((power & 1) * Polynomial);
        return power;
    }
}
