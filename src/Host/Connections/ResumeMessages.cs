using System.Buffers;
using AdvoCache.Host.Fanout;
using AdvoCache.Log;
using AdvoCache.Wire;

namespace AdvoCache.Host.Connections;

/// <summary>The <c>sheet_resume</c> that follows a successful open, and the changes that were missed, as they were once broadcast.</summary>
internal sealed class ResumeMessages(ResumePoint from, MissedChanges missed) : IDeferredMessages
{
    private IEnumerator<Change>? _changes;

    public bool TryWriteNext(IBufferWriter<byte> output)
    {
        if (_changes is null)
        {
            _changes = missed.GetEnumerator();
            Messages.WriteSheetResume(output, from.Since.Value, from.Epoch);
            return true;
        }
        if (!_changes.MoveNext())
            return false;
        ChangeMessage.Write(output, _changes.Current);
        return true;
    }
}
