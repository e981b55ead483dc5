using System.Diagnostics.CodeAnalysis;

namespace AdvoCache.Core;

/// <summary>
/// The locks of one sheet by key, each also in the list of its owner's locks.
/// Invariant: a key has at most one holder, and a later acquisition has a greater token.
/// </summary>
public sealed class LockTable
{
    /// <summary>The most that a sheet can have: one client may hold all of them, and its end frees them in one step.</summary>
    public const int MaxLocks = 65_536;

    /// <summary>A table with room for more is shrunk when only one of <see cref="SparsePart"/> places is used.</summary>
    private const int KeptCapacity = 256;
    private const int SparsePart = 8;

    private readonly Sheet _sheet;
    private readonly Session _nobody;
    private readonly Dictionary<byte[], HeldLock> _byKey = new(Utf8Comparer.Instance);

    internal LockTable(Sheet sheet) => (_sheet, _nobody) = (sheet, new(SessionId.None, sheet));

    public int Count => _byKey.Count;

    /// <summary>About what they take in memory.</summary>
    public long SizeBytes { get; private set; }

    internal int Capacity => _byKey.Capacity;

    /// <summary>In no order.</summary>
    public IReadOnlyCollection<HeldLock> All => _byKey.Values;

    public bool TryFind(ReadOnlySpan<byte> key, [NotNullWhen(true)] out HeldLock? held)
        => _byKey.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(key, out held);

    /// <summary>Takes a lock; without an owner it is one that outlived its session.</summary>
    internal HeldLock Take(byte[] key, Session? owner, LogIndex token)
    {
        var held = new HeldLock(_sheet, key, owner ?? _nobody, token);
        _byKey.Add(key, held);
        SizeBytes += held.SizeBytes;
        held.Owner.LinkLock(held);
        return held;
    }

    /// <summary>Lets a lock outlive its session.</summary>
    internal void Orphan(HeldLock held)
    {
        held.Owner.UnlinkLock(held);
        held.Owner = _nobody;
        _nobody.LinkLock(held);
    }

    internal void Free(HeldLock held)
    {
        _byKey.Remove(held.Key);
        SizeBytes -= held.SizeBytes;
        held.Owner.UnlinkLock(held);
        if (Capacity > KeptCapacity && Count < Capacity / SparsePart)
            _byKey.TrimExcess();
    }

    /// <summary>The locks in the order of their tokens.</summary>
    public HeldLock[] InOrder()
    {
        HeldLock[] all = [.. _byKey.Values];
        Array.Sort(all, static (left, right) => left.Token.CompareTo(right.Token));
        return all;
    }
}
