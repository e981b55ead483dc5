using System.Collections;

namespace AdvoCache.Log;

/// <summary>Entries in a row, which are looked up only when asked for: with each heartbeat the library takes all that a dead member lacks, and just counts them.</summary>
internal sealed class EntryRange(long first, int count, Func<long, StoredEntry> lookUp) : IReadOnlyList<StoredEntry>
{
    public int Count => count;

    public StoredEntry this[int index] => lookUp(first + index);

    public IEnumerator<StoredEntry> GetEnumerator() => Enumerable.Range(0, count).Select(index => this[index]).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
