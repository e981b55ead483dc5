using System.Security.Cryptography;

namespace AdvoCache.Core;

/// <summary>A fingerprint of the whole state: SHA-256 over the state image. Two nodes at the same index must have the same.</summary>
public static class StateDigest
{
    public static string Of(SheetStore store)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        StateImage.Write(store, new HashingSink(hash));
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    /// <summary>The same, of a complete copy that nobody has read from; afterwards all of it is read.</summary>
    /// <param name="copy">Of a state or a slice.</param>
    /// <param name="betweenBlocks">Is called every 64 KiB or so.</param>
    public static string Of(StateCopy copy, Action? betweenBlocks = null)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        while (copy.TryReadNext(out var block))
        {
            hash.AppendData(block);
            betweenBlocks?.Invoke();
        }
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    private sealed class HashingSink(IncrementalHash hash) : IBlockSink
    {
        public void Take(ReadOnlySpan<byte> block) => hash.AppendData(block);
    }
}
