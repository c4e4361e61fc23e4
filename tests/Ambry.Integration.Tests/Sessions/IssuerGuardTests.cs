using Ambry.Identity.Oidc;
using Ambry.Network;

namespace Ambry.Integration.Tests.Sessions;

public sealed class IssuerGuardTests
{
    private static readonly OutboundGuard Guard = new(["http://Listed.test:8080/"], "oidc.privateOrigins");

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
