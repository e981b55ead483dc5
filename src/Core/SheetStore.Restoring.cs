namespace AdvoCache.Core;

/// <summary>Putting back what a state image holds.</summary>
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
}
