using System.Globalization;
using System.Text;
using AdvoCache.Core;

namespace AdvoCache.Host.Connections;

/// <summary>What a session is called on the wire. For clients it is just a text.</summary>
internal static class SessionName
{
    internal static byte[] Of(SessionId session) => Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"{session.Node.Value:x16}-{session.Number}"));

    /// <returns>Null: it is no such name.</returns>
    internal static SessionId? Parse(ReadOnlySpan<byte> name)
        => name.IndexOf((byte)'-') is > 0 and var dash
            && ulong.TryParse(name[..dash], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var run)
            && ulong.TryParse(name[(dash + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                ? new SessionId(new(run), number)
                : null;
}
