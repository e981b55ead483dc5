using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Cluster.Membership;

/// <summary>Speaks to /members.</summary>
internal static class Admin
{
    public const string Token = "the token of the operator";

    /// <summary>Longer than a node takes to give up.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <summary>A POST is of a member as in ADVO_MEMBERS, a DELETE of a name.</summary>
    public static async Task<(HttpStatusCode Status, JsonElement Body)> Ask(NodeProcess node, HttpMethod method, string what, string? token = Token, Func<Socket>? newSocket = null)
    {
        using var http = new HttpClient(newSocket is null ? new SocketsHttpHandler() : SocketConnector.Handler(newSocket)) { Timeout = Timeout };
        using var request = new HttpRequestMessage(method, new Uri(node.HttpAddress, method == HttpMethod.Delete ? $"members/{what}" : "members"));
        if (method == HttpMethod.Post)
            request.Content = new StringContent(what);
        if (token is not null)
            request.Headers.Authorization = new("Bearer", token);
        using var answer = await http.SendAsync(request);
        return (answer.StatusCode, JsonElement.Parse(await answer.Content.ReadAsStringAsync()));
    }
}
