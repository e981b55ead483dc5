using AdvoCache.Core;

namespace AdvoCache.Host.Fanout;

/// <summary>
/// What this node has seen of each sheet's use since it started: no part of the replicated state. Under the store's gate.
/// </summary>
internal sealed class SheetUses
{
    private readonly Dictionary<SheetNumber, SheetUse> _bySheet = [];

    /// <summary>Of sheets that are gone.</summary>
    private readonly SheetUse _gone = new();

    /// <summary>The counters of a sheet that exists.</summary>
    internal SheetUse Of(SheetNumber sheet)
    {
        if (!_bySheet.TryGetValue(sheet, out var use))
            _bySheet.Add(sheet, use = new());
        return use;
    }

    internal void Happened(in Event happened)
    {
        switch (happened.Kind)
        {
            case EventKind.KeyEvicted:
                Of(happened.Sheet.Number).Evictions++;
                break;
            case EventKind.KeyExpired:
                Of(happened.Sheet.Number).Expirations++;
                break;
            case EventKind.SheetDropped:
                if (_bySheet.Remove(happened.Sheet.Number, out var use))
                    _gone.Add(use);
                break;
        }
    }

    internal void StateReplaced()
    {
        foreach (var use in _bySheet.Values)
            _gone.Add(use);
        _bySheet.Clear();
    }

    /// <summary>Of all sheets, also those that are gone.</summary>
    internal SheetUse Total()
    {
        var total = new SheetUse();
        total.Add(_gone);
        foreach (var use in _bySheet.Values)
            total.Add(use);
        return total;
    }
}

/// <summary>How a sheet was used at this node.</summary>
internal sealed class SheetUse
{
    internal long Hits { get; private set; }

    internal long Misses { get; private set; }

    internal long Evictions { get; set; }

    internal long Expirations { get; set; }

    internal void CountGet(bool isMiss)
    {
        if (isMiss)
            Misses++;
        else
            Hits++;
    }

    internal void Add(SheetUse other)
    {
        Hits += other.Hits;
        Misses += other.Misses;
        Evictions += other.Evictions;
        Expirations += other.Expirations;
    }
}
