using System.Buffers;

namespace AdvoCache.Log;

/// <summary>A copy of a parcel that came over a node link, as it will stand in an entry.</summary>
internal readonly struct ReceivedParcel
{
    private readonly byte[] _bytes;

    internal ReceivedParcel(ReadOnlySpan<byte> bytes, int commands)
    {
        (Length, Commands) = (bytes.Length, commands);
        _bytes = IsRented ? ArrayPool<byte>.Shared.Rent(Length) : new byte[Length];
        bytes.CopyTo(_bytes);
    }

    /// <summary>In bytes.</summary>
    internal int Length { get; }

    internal int Commands { get; }

    private bool IsRented => Length <= Parcel.KeptBytes;

    /// <summary>Once at most: its memory is another's afterwards.</summary>
    internal void MoveTo(IBufferWriter<byte> entry)
    {
        entry.Write(_bytes.AsSpan(0, Length));
        if (IsRented)
            ArrayPool<byte>.Shared.Return(_bytes);
    }
}
