namespace AdvoCache.Core;

/// <summary>Putting back, and taking out in a fixed order, what a state image holds.</summary>
public sealed partial class SheetStore
{
    internal bool TryRestoreSheet(Sheet sheet)
        => _sheetsByName.TryAdd(sheet.Name, sheet) && _sheetsByNumber.TryAdd(sheet.Number, sheet);

    internal bool TryEndRestore(Sheet sheet)
    {
        if (!sheet.Entries.TryEndRestore())
            return false;
        SizeBytes += sheet.Entries.SizeBytes;
        LockBytes += sheet.Locks.SizeBytes;
        return true;
    }

    internal bool TryRestoreSession(Session session)
    {
        session.Sheet.Sessions.AddLast(session.Place);
        return _sessions.TryAdd(session.Id, session);
    }

    /// <summary>The sheets from a number on, in the order of their creation. It sorts the numbers of all, but touches only the sheets that are taken.</summary>
    internal IEnumerable<Sheet> SheetsFrom(SheetNumber first)
        => _sheetsByNumber.Keys.Select(static number => number.Value).Where(number => number >= first.Value).Order().Select(number => _sheetsByNumber[new(number)]);
}
