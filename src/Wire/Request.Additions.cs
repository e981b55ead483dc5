namespace AdvoCache.Wire;

/// <content>The fields that AdvoCache added and that are more than one text or number.</content>
public sealed partial class Request
{
    private ReadOnlyMemory<byte> ReadId(ReadOnlyMemory<byte> json)
    {
        var id = json.Span;
        // An integer of any size: it is only ever echoed.
        if (id[0] != '"' && id.TrimStart((byte)'-').ContainsAnyExceptInRange((byte)'0', (byte)'9')) Refuse("id must be a string or an integer");
        else if (id.Length > MaxIdBytes) Refuse("id must have at most 256 bytes");
        else return json;
        return default;
    }

    private void ReadConsistency(ReadOnlyMemory<byte> json)
    {
        var isText = TryReadText(json, out var consistency);
        Stale = isText && consistency.Span.SequenceEqual("stale"u8);
        if (!Stale && !(isText && consistency.Span.SequenceEqual("linearizable"u8)))
            Refuse("consistency must be \"linearizable\" or \"stale\"");
    }

    /// Both members are needed: a fence that by accident guards another key than was meant is worse than a refusal.
    private void ReadFence(ReadOnlyMemory<byte> json)
    {
        bool hasKey = false, hasToken = false;
        if (json.Span[0] == '{')
        {
            var members = new JsonItems(json.Span, 0, MaxDepth);
            while (members.MoveNext())
            {
                var field = RequestFields.Named(members.Name);
                if (field == RequestField.Key)
                {
                    hasKey = TryReadText(json[members.Value], out var key);
                    FenceKey = key;
                }
                else if (field == RequestField.Token)
                {
                    hasToken = TryReadInteger(json.Span[members.Value], out var token);
                    FenceToken = token;
                }
            }
        }
        HasFence = hasKey && hasToken;
        if (!HasFence) Refuse("fence must be an object with a string key and an integer token");
    }

    private void ReadTouchKeys(ReadOnlyMemory<byte> json)
    {
        const string Wrong = "keys must be an array of strings";
        _touchKeys.Clear();
        if (json.Span[0] != '[')
        {
            Refuse(Wrong);
            return;
        }
        var keys = new JsonItems(json.Span, 0, MaxDepth);
        while (keys.MoveNext())
        {
            if (!TryReadText(json[keys.Value], out var key)) Refuse(Wrong);
            else if (_touchKeys.Count == MaxTouchKeys) Refuse("keys must have at most 1024 entries");
            else _touchKeys.Add(key);
        }
    }
}
