using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Ambry.Network;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Network;

/// <summary>No name is looked up, and the test's proxy answers by itself and forwards nothing.</summary>
public sealed class OutboundNetworkTests : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public OutboundNetworkTests() => _listener.Start();

    private int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void Dispose() => _listener.Dispose();

    [Theory]
    [InlineData("", "localhost 127.0.0.2 [::1]", "a.test 10.0.0.1")]
    [InlineData("*", "a.test 10.0.0.1", "")]
    [InlineData(" A.test ", "a.test b.a.test:81", "ba.test")]
    [InlineData(".a.test,*.b.test", "c.a.test c.b.test", "a.test b.test")]
    [InlineData("a.test:80,10.0.0.1:81", "a.test 10.0.0.1:81", "a.test:81 10.0.0.1")]
    [InlineData("10.0.0.1/8,fd00::1", "10.9.9.9 [fd00::1]", "192.168.0.1 a.test")]
    public void No_proxy_is_read_as_by_go(string list, string direct, string proxied)
    {
        var proxy = new OutboundProxy(OutboundProxy.ParseUrl("proxy.test:3128"), null, list.Split(','));

        $"{direct} {proxied}".Trim().Split(' ').Where(host => proxy.Find(new Uri($"http://{host}")) is null)
            .ShouldBe(direct.Split(' '));
        proxy.Find(new Uri("https://other.test")).ShouldBeNull();
    }

    [Theory]
    [InlineData("GET", "http://a.test/x", "GET http://a.test/x ")]
    [InlineData("GET", "https://a.test/x", "CONNECT a.test:443 ")]
    [InlineData("PURGE", "http://a.test/x", "CONNECT a.test:80 ")]
    public async Task A_name_that_only_the_proxy_knows_goes_there_with_its_login(string method, string url, string line)
    {
        using HttpClient http = ClientOf(url, Port, isRequired: true, []);
        Task sent = http.SendAsync(new HttpRequestMessage(new HttpMethod(method), url));

        string head = await AnswerAsync(407);
        head += await AnswerAsync(407);

        head.ShouldStartWith(line);
        head.ShouldContain($"Proxy-Authorization: Basic {Convert.ToBase64String("u:p@"u8)}");
        (await Should.ThrowAsync<HttpRequestException>(sent)).Message.ShouldNotContain("p%40");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task The_proxy_gets_no_unlisted_name_without_a_public_address(int addresses)
    {
        using var http = ClientOf("https://b.test", Port, true, [.. Enumerable.Repeat(IPAddress.Loopback, addresses)]);

        var refusal = await Should.ThrowAsync<HttpRequestException>(http.GetAsync($"https://a.test:{Port}"));

        refusal.Message.ShouldContain("has no public address");
        _listener.Pending().ShouldBeFalse();
    }

    [Theory]
    [InlineData(false, true, "GET /")]
    [InlineData(false, false, "GET http://")]
    [InlineData(true, true, "GET http://")]
    public async Task Variables_alone_leave_a_private_server_direct_while_it_answers(
        bool isRequired, bool isUp, string line)
    {
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        string url = $"http://a.test:{(isUp ? Port : ((IPEndPoint)closed.LocalEndPoint!).Port)}";
        using HttpClient http = ClientOf(url, Port, isRequired, [IPAddress.Loopback]);
        Task<string> sent = http.GetStringAsync(url);

        string head = await AnswerAsync(200);

        head.ShouldStartWith(line);
        head.Contains("Proxy-Authorization").ShouldBe(line != "GET /");
        await sent;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_disposed_client_leaves_no_instrument_in_the_process(bool isProxied)
    {
        AsyncLocal<bool> isOwn = new();
        int left = 0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (one, _) => Interlocked.Add(ref left, isOwn.Value && one.IsObservable ? 1 : 0);
        listener.Start();
        isOwn.Value = true;

        string url = $"http://a.test:{Port}";
        using (HttpClient http = ClientOf(url, Port, isProxied, [IPAddress.Loopback]))
        {
            Task<string> sent = http.GetStringAsync(url);
            await AnswerAsync(200);
            await sent;
        }

        left.ShouldBe(0);
    }

    [Fact]
    public void An_intermediate_is_trusted_only_for_what_it_has_signed_and_while_that_is_valid()
    {
        X509Certificate2 root = Issue("root", null);
        X509Certificate2 middle = Issue("middle", root);
        var accepts =
            new OutboundNetwork { Authorities = [middle] }.AddTrust(new()).RemoteCertificateValidationCallback;
        const SslPolicyErrors Unknown = SslPolicyErrors.RemoteCertificateChainErrors;

        accepts!(this, Issue("leaf", middle), null, Unknown).ShouldBeTrue();
        Should.Throw<AuthenticationException>(
            () => accepts(this, Issue("leaf", middle), null, Unknown | SslPolicyErrors.RemoteCertificateNameMismatch));
        X509Certificate2[] wrong =
            [Issue("leaf", root), Issue("leaf", Issue("middle", null)), Issue("leaf", middle, 2021)];
        foreach (X509Certificate2 leaf in wrong)
        {
            Should.Throw<AuthenticationException>(() => accepts(this, leaf, null, Unknown));
        }
    }

    private static X509Certificate2 Issue(string name, X509Certificate2? issuer, int lastYear = 2120)
    {
        var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(name != "leaf", false, 0, true));
        var (from, to) = (DateTimeOffset.UnixEpoch.AddYears(50), DateTimeOffset.UnixEpoch.AddYears(lastYear - 1970));
        return issuer is null
            ? request.CreateSelfSigned(from, to)
            : request.Create(issuer, from, to, [1]).CopyWithPrivateKey(key);
    }

    private static HttpClient ClientOf(string listed, int proxyPort, bool isRequired, IPAddress[] addresses)
    {
        Uri? proxy = OutboundProxy.ParseUrl($"u:p%40@127.0.0.1:{proxyPort}");
        var network = new OutboundNetwork
        {
            Proxy = new OutboundProxy(proxy, proxy, []) { IsRequired = isRequired },
            Resolver = (_, _) => Task.FromResult(addresses),
        };
        return new HttpClient(network.CreateHandler(new OutboundGuard([listed], "the.list"), NetworkKit.Patience));
    }

    /// <summary>Answers one request, and returns its head.</summary>
    private async Task<string> AnswerAsync(int status)
    {
        using TcpClient client = await _listener.AcceptTcpClientAsync().WaitAsync(NetworkKit.Patience);
        using var reader = new StreamReader(client.GetStream());
        var head = new StringBuilder();
        while (await reader.ReadLineAsync() is { Length: > 0 } line)
        {
            head.AppendLine(line);
        }

        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(
            $"HTTP/1.1 {status} X\r\nProxy-Authenticate: Basic\r\nConnection: close\r\nContent-Length: 0\r\n\r\n"));
        return head.ToString();
    }
}
