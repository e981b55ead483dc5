using AdvoCache.Core;

namespace AdvoCache.Log;

/// <summary>One comparison: what this node and the others reported. A node's last report counts.</summary>
/// <param name="self">This node's name.</param>
/// <param name="entry">The log entry that ordered it, which names it: unlike the index it does not depend on the state.</param>
/// <param name="index">The index of the command here.</param>
internal sealed class DigestComparison(string self, long entry, LogIndex index)
{
    private readonly SortedDictionary<string, string> _others = new(StringComparer.Ordinal);
    private string? _own;

    internal long Entry => entry;

    internal LogIndex Index => index;

    /// <summary>It was said that digests differ.</summary>
    internal bool IsTold { get; set; }

    /// <summary>This node and another have reported. Until then the verdicts below mean nothing.</summary>
    internal bool CanBeJudged => _own is not null && _others.Count > 0;

    internal bool IsEqual => _others.Values.All(IsOwn);

    /// <summary>Two others have the same digest, and it is not this node's.</summary>
    internal bool IsOddHere => _others.Values.Where(digest => !IsOwn(digest)).GroupBy(static digest => digest, StringComparer.Ordinal).Any(static group => group.Count() > 1);

    /// <summary>The one other node that differs from this and a third one, if that is how it is.</summary>
    internal string? OddElsewhere
    {
        get
        {
            var differing = _others.Where(other => !IsOwn(other.Value)).ToArray();
            return differing.Length == 1 && _others.Count > 1 ? differing[0].Key : null;
        }
    }

    internal void Report(string node, string digest)
    {
        if (string.Equals(node, self, StringComparison.Ordinal))
            _own = digest;
        else
            _others[node] = digest;
    }

    internal bool HasAll(IReadOnlyList<JoinedNode> nodes)
        => nodes.All(node => string.Equals(node.Name, self, StringComparison.Ordinal) || _others.ContainsKey(node.Name));

    /// <summary>All digests with their nodes, for the operator.</summary>
    public override string ToString() => $"{self} has {_own}, " + string.Join(", ", _others.Select(static other => $"{other.Key} has {other.Value}"));

    private bool IsOwn(string digest) => string.Equals(digest, _own, StringComparison.Ordinal);
}
