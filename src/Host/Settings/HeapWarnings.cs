namespace AdvoCache.Host;

/// <summary>Tells of limits that are too high for a node's heap. The parts are those with which nodes held under load (docs/operating.md, "Out of memory").</summary>
internal static class HeapWarnings
{
    /// <summary>A value is copied many times on its way, and many are under way together.</summary>
    private const int MessagePart = 96;

    /// <summary>Its blocks may take twice what is in them.</summary>
    private const int HistoryPart = 6;

    internal static IEnumerable<string> Of(Settings settings, long heapBytes)
    {
        (string Name, long Bytes, long Most)[] limits =
        [
            ("ADVO_MAX_MESSAGE_BYTES", settings.MaxMessageBytes, heapBytes / MessagePart),
            ("ADVO_HISTORY_BYTES", settings.HistoryBytes, heapBytes / HistoryPart),
        ];
        return limits.Where(static limit => limit.Bytes > limit.Most).Select(limit =>
            $"{limit.Name}: with {limit.Bytes} this node may run out of memory, because its heap may take only {heapBytes >> 20} MiB: give it more, or set {limit.Name}={limit.Most} on every node");
    }
}
