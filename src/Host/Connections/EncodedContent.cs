using System.Buffers;

namespace AdvoCache.Host.Connections;

/// <summary>
/// The content of a sheet as the members of a JSON object, in parts. Shared, they are encoded when the first who needs them comes to them, and kept for the
/// others; else they are gone when they are written, and there is one reader. Invariant: whoever reads to the end gets the same whole.
/// </summary>
/// <param name="source">What is encoded.</param>
/// <param name="released">If it is shared: is called once, on any thread, when the last who held it has let go. Its maker is the first.</param>
internal sealed class EncodedContent(SheetContent source, Action? released = null)
{
    private readonly Lock _gate = new();
    private readonly List<byte[]> _parts = [];
    private bool _isWhole;
    private int _holders = 1;

    /// <inheritdoc cref="SheetContent.Ready"/>
    internal Task Ready => source.Ready;

    internal int Count => source.Count;

    /// <summary>About how large it is.</summary>
    internal long Bytes => source.Bytes;

    /// <summary>Only while another holds it.</summary>
    internal void Hold() => Interlocked.Increment(ref _holders);

    internal void Release()
    {
        if (Interlocked.Decrement(ref _holders) == 0)
            released?.Invoke();
    }

    /// <summary>Writes a part, each in its turn; answers whether others follow.</summary>
    internal bool WritePart(int number, ArrayBufferWriter<byte> output)
    {
        if (released is null)
            return source.WriteMembers(output);
        byte[] part;
        bool isLast;
        lock (_gate)
        {
            if (number == _parts.Count)
                EncodeNext();
            part = _parts[number];
            isLast = _isWhole && number == _parts.Count - 1;
        }
        output.Write(part);
        return !isLast;
    }

    private void EncodeNext()
    {
        var part = Scratch.Take();
        _isWhole = !source.WriteMembers(part);
        _parts.Add(part.WrittenSpan.ToArray());
    }
}
