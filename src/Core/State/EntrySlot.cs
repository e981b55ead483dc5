using System.Runtime.InteropServices;

namespace AdvoCache.Core;

/// <summary>
/// One entry and its places: in the order of use, among the keys with the same bucket, and among the ends. Empty when its content is nowhere. It has no
/// references, so the garbage collector does not look at it, and no gaps, because there are millions of it.
/// </summary>
[StructLayout(LayoutKind.Sequential, Pack = sizeof(int))]
internal struct EntrySlot
{
    /// <summary>Stands for no slot.</summary>
    internal const int None = -1;

    internal ContentPlace Content;
    internal LogIndex Version;
    internal Moment ExpiresAt;
    internal int Hotter;
    internal int Colder;
    internal int NextInBucket;
    internal int Hash;

    /// <summary>Its neighbours in the queue of ends; or <see cref="EndOrder.NotQueued"/> and its place in their heap.</summary>
    internal int Earlier;
    internal int Later;
}
