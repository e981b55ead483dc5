using AdvoCache.Core;

namespace AdvoCache.Log;

/// <summary>What wants to know of each applied command of an entry.</summary>
internal interface ICommandObserver
{
    /// <summary>Time was moved to the entry's stamp; the store's events hold what that ended.</summary>
    void Advanced();

    /// <summary>A command was applied; the store's events hold what it changed.</summary>
    void Applied(NodeRun run, ulong request, in Reply reply);
}

/// <summary>Applies the bytes of one entry to a store. It never throws for any bytes.</summary>
internal static class EntryReader
{
    /// <summary>What a value has beyond this is only copied and summed up, and counts for an eighth (docs/adr/0065).</summary>
    private const int SmallValueBytes = 128;
    private const int CopiedBytesPerByte = 8;

    /// <summary>False: the bytes are no intact entry of a version and with commands that this build knows.</summary>
    internal static bool TryApply(ReadOnlyMemory<byte> entry, SheetStore store, ICommandObserver observer)
    {
        if (!EntryCodec.IsIntact(entry.Span))
            return false;

        var reader = new ByteReader(entry[EntryCodec.HeaderBytes..]);
        var stamp = new Moment(reader.Signed());
        if (reader.Failed)
            return false;
        store.Advance(stamp);
        observer.Advanced();
        while (!reader.AtEnd)
        {
            var run = new NodeRun(reader.Fixed64());
            var request = reader.Unsigned();
            var count = reader.Count();
            var body = reader.Bytes();
            if (reader.Failed || !TryApplyParcel(body, run, request, count, store, observer))
                return false;
        }
        return true;
    }

    /// <summary>
    /// Counts the commands of a parcel that came from another node; false unless every one of them can be read to its end. What is
    /// committed stops every node that cannot read it, so nothing unreadable may come that far.
    /// </summary>
    internal static bool TryCountParcel(ReadOnlyMemory<byte> parcel, out int commands)
    {
        var outer = new ByteReader(parcel);
        outer.Fixed64();
        outer.Unsigned();
        commands = outer.Count();
        var body = new ByteReader(outer.Bytes());
        if (outer.Failed || !outer.AtEnd)
            return false;
        for (var left = commands; left > 0; left--)
        {
            var tag = ReadHead(ref body).Tag;
            if (body.Failed || !CommandTags.TrySkip(tag, ref body))
                return false;
        }
        return body.AtEnd;
    }

    /// <summary>Whether applying the entry ends nothing of its own accord and has only commands that take microseconds each, and not too many.</summary>
    /// <param name="entry">Its bytes. False if they cannot be read.</param>
    /// <param name="nextDue">When the next thing ends.</param>
    /// <param name="budgetBytes">It may take as long as so many bytes of small commands do. What it takes is subtracted.</param>
    internal static bool IsShort(ReadOnlyMemory<byte> entry, Moment nextDue, ref int budgetBytes)
    {
        if (entry.Length < EntryCodec.HeaderBytes)
            return false;
        var reader = new ByteReader(entry[EntryCodec.HeaderBytes..]);
        if (new Moment(reader.Signed()) >= nextDue)
            return false;
        while (!reader.AtEnd && !reader.Failed)
        {
            reader.Fixed64();
            reader.Unsigned();
            var count = reader.Count();
            if (!AreShort(reader.Bytes(), count, ref budgetBytes))
                return false;
        }
        return !reader.Failed;
    }

    private static bool AreShort(ReadOnlyMemory<byte> body, int count, ref int budgetBytes)
    {
        var reader = new ByteReader(body);
        for (; count > 0; count--)
        {
            var start = reader.Position;
            var tag = ReadHead(ref reader).Tag;
            if (!CommandTags.IsShort(tag))
                return false;
            var copied = 0;
            if (tag == CommandTags.Of<Set>())
                copied = Math.Max(0, Set.Read(ref reader).Value.Length - SmallValueBytes);
            else if (!CommandTags.TrySkip(tag, ref reader))
                return false;
            budgetBytes -= reader.Position - start - copied + (copied / CopiedBytesPerByte);
            if (reader.Failed || budgetBytes < 0)
                return false;
        }
        return true;
    }

    private static bool TryApplyParcel(
        ReadOnlyMemory<byte> body, NodeRun run, ulong request, int count, SheetStore store, ICommandObserver observer)
    {
        var reader = new ByteReader(body);
        for (var done = 0; done < count; done++)
        {
            if (done % Lookahead.MaxKeys == 0 && count - done >= Lookahead.MinKeys)
                LookAhead(reader, Math.Min(count - done, Lookahead.MaxKeys), run, store);
            var (requestStep, tag, session) = ReadHead(ref reader);
            request += requestStep;
            var by = session == 0 ? SessionId.None : new SessionId(run, session);
            if (reader.Failed || !CommandTags.TryApply(tag, ref reader, store, by, out var reply))
                return false;
            observer.Applied(run, request, reply);
        }
        return reader.AtEnd;
    }

    /// <summary>Has fetched what the sets among the next commands will touch. What cannot be read is for applying to find.</summary>
    private static void LookAhead(ByteReader reader, int count, NodeRun run, SheetStore store)
    {
        var ahead = new Lookahead(store);
        for (; count > 0; count--)
        {
            var (_, tag, session) = ReadHead(ref reader);
            if (tag == CommandTags.Of<Set>())
                ahead.AddSet(new(run, session), Set.Read(ref reader).Key.Span);
            else if (!CommandTags.TrySkip(tag, ref reader))
                break;
        }
        ahead.Read();
    }

    /// <summary>What stands before each command of a parcel: how much greater its request number is than the last, its tag, and the number of its session or 0.</summary>
    private static (ulong RequestStep, byte Tag, ulong Session) ReadHead(ref ByteReader reader) => (reader.Unsigned(), reader.Byte(), reader.Unsigned());
}
