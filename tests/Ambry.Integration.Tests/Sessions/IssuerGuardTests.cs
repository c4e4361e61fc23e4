using System.Net;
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

    [Fact]
    public async Task The_token_endpoint_may_answer_with_any_success()
    {
        using var handler = new FixedAnswer("""{"id_token":"t"}""", HttpStatusCode.Created);
        using var documents = new IssuerDocuments(handler, Guard, TimeProvider.System);
        using var request = new HttpRequestMessage(HttpMethod.Post, "https://provider.test/token");

        (await documents.SendAsync(request, default)).GetProperty("id_token").GetString().ShouldBe("t");
    }

    private sealed class FixedAnswer(string text, HttpStatusCode status = HttpStatusCode.OK) : HttpMessageHandler
    {
        public List<string> Hosts { get; } = [];

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Hosts.Add(request.RequestUri!.Host);
            return Task.FromResult(new HttpResponseMessage(status) { Content = new StringContent(text) });
        }
    }
}
