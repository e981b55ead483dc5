using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using AdvoCache.Tests.Cli.Running;
using AdvoCache.Tests.Support;

namespace AdvoCache.Tests.Cli.Commands;

/// <summary>Where the operator's token goes, and in what form.</summary>
[Collection(OneNode.Name)]
public sealed class AdminTokenTests(NodeFixture fixture) : CommandTest(fixture.Node)
{
    [Fact]
    public async Task It_does_not_follow_from_https_to_a_leader_with_http()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = new CertificateRequest("CN=127.0.0.1", key, HashAlgorithmName.SHA256).CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        await File.WriteAllTextAsync(FileOf("trusted"), certificate.ExportCertificatePem());
        using var follower = new TcpListener(IPAddress.Loopback, 0);
        follower.Start();
        var variables = With(("ADVO_URL", $"wss://{follower.LocalEndpoint}/ws"), ("ADVO_ADMIN_TOKEN", "0123456789abcdef"), ("SSL_CERT_FILE", FileOf("trusted")));

        await using var advo = AdvoProcess.Start(variables, "member", "remove", "n3", "--timeout", "30s");
        await Answer("200 OK", "{}");
        // Nobody is there: to try it would end with 3.
        await Answer("409 Conflict", $$"""{"error":"not the leader","leaderAddress":"http://127.0.0.1:{{FreePorts.Take()}}"}""");

        AssertOneLine(await advo.WaitAsync(), 4, "unencrypted");

        async Task Answer(string status, string body)
        {
            using var client = await follower.AcceptTcpClientAsync().WaitAsync(Eventually.DefaultTimeout);
            await using var stream = new SslStream(client.GetStream());
            await stream.AuthenticateAsServerAsync(certificate);
            using var request = new StreamReader(stream);
            while (await request.ReadLineAsync() is { Length: > 0 })
            {
                // An empty line ends the request.
            }
            await stream.WriteAsync(Encoding.UTF8.GetBytes($"HTTP/1.1 {status}\r\nConnection: close\r\nContent-Length: {body.Length}\r\n\r\n{body}"));
        }
    }

    [Fact]
    public async Task One_with_a_line_break_is_refused()
        => AssertOneLine(await AdvoProcess.RunAsync(With(("ADVO_ADMIN_TOKEN", "0123456789abcdef\r")), null, "member", "list"), 2, "ADVO_ADMIN_TOKEN has a control character");

    [Fact]
    public async Task One_that_is_no_ASCII_is_shown_as_the_node_has_it()
    {
        const string Token = "das Paßwort für 5 €";
        await using var node = new NodeProcess(new() { DataDirectory = FileOf("n1"), Port = FreePorts.Take(), Variables = NodeSettings.With(("ADVO_ADMIN_TOKEN", Token)) });
        node.Start();
        await node.WaitUntilReady();

        var result = await AdvoProcess.RunAsync(With(("ADVO_URL", node.WebSocketAddress.ToString()), ("ADVO_ADMIN_TOKEN", Token)), null, "member", "list");

        Assert.Equal((0, ""), (result.Code, result.Error));
    }
}
