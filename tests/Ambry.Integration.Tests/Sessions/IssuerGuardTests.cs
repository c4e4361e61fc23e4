using System.Net;
using Ambry.Identity.Oidc;

namespace Ambry.Integration.Tests.Sessions;

/// <summary>The guard only classifies these addresses; nothing connects to them.</summary>
public sealed class IssuerGuardTests
{
    private static readonly IssuerGuard Guard = new(["http://Listed.test:8080/"]);

    [Theory]
    [InlineData(false, "0.0.0.0 10.1.2.3 100.64.0.1 127.0.0.2 169.254.1.1 172.31.0.1 192.168.0.1 224.0.0.1")]
    [InlineData(false, ":: ::1 ::ffff:10.0.0.1 64:ff9b::a00:1 2002:a00:1:: fd00::1 fe80::1 ff02::1")]
    [InlineData(true, "11.0.0.1 172.32.0.1 ::ffff:11.0.0.1 2600::1")]
    public void Only_public_addresses_pass(bool passes, string addresses) => addresses.Split(' ')
        .ShouldAllBe(address => Guard.Allows(new Uri("https://provider.test"), IPAddress.Parse(address)) == passes);

    [Theory]
    [InlineData(true, "http://listed.test:8080/realm")]
    [InlineData(false, "http://listed.test:8081/realm")]
    [InlineData(false, "https://listed.test:8080/realm")]
    [InlineData(false, "http://listed.test:8080@other.test/")]
    public void A_listed_origin_is_one_scheme_host_and_port(bool passes, string url) =>
        Guard.Allows(new Uri(url), IPAddress.Loopback).ShouldBe(passes);

    [Fact]
    public async Task An_unlisted_provider_cannot_choose_a_path_at_a_listed_origin()
    {
        using var handler = new FixedAnswer(
            """{"issuer":"https://provider.test","jwks_uri":"http://listed.test:8080/admin"}""");
        using var documents = new IssuerDocuments(handler, Guard, TimeProvider.System);

        await Should.ThrowAsync<IOException>(documents.FetchKeysAsync("https://provider.test"));

        handler.Hosts.ShouldBe(["provider.test"]);
    }

    private sealed class FixedAnswer(string text) : HttpMessageHandler
    {
        public List<string> Hosts { get; } = [];

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Hosts.Add(request.RequestUri!.Host);
            return Task.FromResult(new HttpResponseMessage { Content = new StringContent(text) });
        }
    }
}
