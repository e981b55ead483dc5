using System.Text;
using AdvoCache.Core;
using AdvoCache.Host.Connections;
using AdvoCache.Wire;

namespace AdvoCache.Host.Actions;

/// <summary>What a <see cref="Request"/> to open says, in memory of its own: the connection may read on before it is answered.</summary>
internal sealed class OpenRequest(Request request)
{
    internal byte[] Id { get; } = request.Id.ToArray();

    internal byte[] Sheet { get; } = request.Sheet.ToArray();

    internal string Password { get; } = Encoding.UTF8.GetString(request.Password.Span);

    internal bool Create { get; } = request.Create;

    internal bool Subscribe { get; } = request.Subscribe;

    internal bool Batches { get; } = request.Batches;

    internal SessionId? Replaces { get; } = SessionName.Parse(request.Replaces.Span);

    internal ResumePoint? From { get; } = request is { Subscribe: true, Since: { } since } ? new(new(since), request.Epoch.ToArray()) : null;
}
