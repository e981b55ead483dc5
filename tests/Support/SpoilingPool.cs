using System.Buffers;

namespace AdvoCache.Tests.Support;

/// <summary>Writes over what is returned, as its next user would. For one thread at a time.</summary>
public sealed class SpoilingPool : ArrayPool<byte>
{
    /// <summary>How many are out.</summary>
    public int Rented { get; private set; }

    public override byte[] Rent(int minimumLength)
    {
        Rented++;
        return new byte[minimumLength];
    }

    public override void Return(byte[] array, bool clearArray = false)
    {
        Rented--;
        Array.Clear(array);
    }
}
