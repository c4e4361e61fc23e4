using System.Net;
using Ambry.S3.Client;
using Microsoft.Extensions.Time.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Feed;

/// <summary>The signing client against servers in memory.</summary>
public sealed class ClientDialectTests
{
    [Fact]
    public async Task A_refused_head_leads_to_virtual_hosts_for_all_later_requests()
    {
        using var server = new Server(request =>
            request.RequestUri!.Host != "s3.test" ? null
            : request.Method == HttpMethod.Head ? ""
            : "<Error><Code>PathStyleDomainForbidden</Code></Error>");
        S3Client client = server.Connect();

        await client.SendAsync(new ClientRequest(HttpMethod.Head, "bucket/a"), default);
        await client.SendAsync(new ClientRequest(HttpMethod.Get, "bucket"), default);

        server.Requests.Skip(2).Select(one => one.Url).ShouldBe(["http://bucket.s3.test/a", "http://bucket.s3.test/"]);
    }

    [Theory]
    [InlineData("a b", 1)]
    [InlineData("a\tb", 2)]
    [InlineData("a\u202fb\tc  d", 4)]
    public async Task A_refused_signature_is_repeated_once_for_each_other_folding(string value, int requests)
    {
        using var server = new Server(_ => "<Error><Code>SignatureDoesNotMatch</Code></Error>");
        var put = new ClientRequest(HttpMethod.Put, "bucket/a") { UnsignedHeaders = [("accept-encoding", "gzip")] };

        await Should.ThrowAsync<S3ClientException>(server.Connect().SendAsync(put.With("x-note", value), default));

        (server.Requests.Count, server.Requests.Distinct().Count()).ShouldBe((requests, requests));
        server.Requests.ShouldAllBe(one => one.Head.Contains("gzip") && one.Head.Contains("SignedHeaders=host;"));
    }

    /// <param name="refuse">Returns the body of a 403; null for a success.</param>
    private sealed class Server(Func<HttpRequestMessage, string?> refuse) : HttpMessageHandler
    {
        public List<(string Url, string Head)> Requests { get; } = [];

        public S3Client Connect() =>
            new(new HttpClient(this), new Uri("http://s3.test"), new S3Keys("key", "secret"), new FakeTimeProvider());

        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Requests.Add((request.RequestUri!.OriginalString, $"{request.Headers}"));
            return Task.FromResult(refuse(request) is { } body
                ? new HttpResponseMessage(HttpStatusCode.Forbidden) { Content = new StringContent(body) }
                : new HttpResponseMessage());
        }
    }
}
