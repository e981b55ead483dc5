using System.Buffers;
using AdvoCache.Core;
using AdvoCache.Wire;

namespace AdvoCache.Host.Connections;

/// <summary>A message with the whole content of a sheet, part by part. It holds the content until it is written, or its connection is over.</summary>
internal abstract class ContentMessage : IDeferredMessage
{
    /// <summary>With the member that ends it. A buffer that grew by doubling would take twice that, for each of a crowd.</summary>
    private const int UsualPartBytes = IDeferredMessage.PartBytes * 9 / 8;

    private readonly EncodedContent _content;
    private readonly CancellationTokenRegistration _releaseWhenOver;
    private int _part;

    /// <summary>To be made under the store's gate, together with getting the content.</summary>
    protected ContentMessage(EncodedContent content, CancellationToken over)
    {
        _content = content;
        content.Hold();
        _releaseWhenOver = over.Register(content.Release);
    }

    public Task Ready => _content.Ready;

    protected int Count => _content.Count;

    public bool WritePart(ArrayBufferWriter<byte> output)
    {
        output.GetSpan((int)Math.Min(_content.Bytes, UsualPartBytes));
        if (_part == 0)
            Begin(output);
        if (_content.WritePart(_part++, output))
            return true;
        End(output);
        if (_releaseWhenOver.Unregister())
            _content.Release();
        return false;
    }

    protected abstract void Begin(ArrayBufferWriter<byte> output);

    protected abstract void End(ArrayBufferWriter<byte> output);
}

/// <summary>The <c>sheet_state</c> that follows a successful open.</summary>
internal sealed class SheetStateMessage(EncodedContent content, LogIndex index, byte[] epoch, CancellationToken over) : ContentMessage(content, over)
{
    protected override void Begin(ArrayBufferWriter<byte> output) => Messages.BeginSheetState(output, index.Value, epoch);

    protected override void End(ArrayBufferWriter<byte> output) => Messages.EndSheetState(output);
}

/// <summary>The reply to <c>dump</c>.</summary>
internal sealed class DumpMessage(EncodedContent content, LogIndex index, byte[] id, CancellationToken over) : ContentMessage(content, over)
{
    protected override void Begin(ArrayBufferWriter<byte> output) => Messages.BeginDump(output);

    protected override void End(ArrayBufferWriter<byte> output) => Messages.EndDump(output, Count, index.Value, id);
}
