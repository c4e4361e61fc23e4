using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway.Minio;

public sealed class MinioRequestsTests : ExtensionTest
{
    private const string Refused = "501 NotImplemented";

    [Theory]
    [InlineData("PUT /bucket/new|X-Minio-Force-Of-Tomorrow: 1")]
    [InlineData("PUT /bucket/new|x-minio-source-mtime: 2020-01-01T00:00:00Z")]
    [InlineData("PUT /bucket/new|x-minio-source-replication-request: true|x-minio-source-etag: a")]
    [InlineData("DELETE /bucket/x|x-minio-source-replication-check: true")]
    [InlineData("DELETE /bucket/x?x-minio-force-delete=true")]
    [InlineData("GET /bucket/x?lambdaArn=a")]
    [InlineData("GET /bucket?replication-metrics=2")]
    [InlineData("GET /bucket?minio-inventory")]
    public async Task An_extension_that_is_not_served_is_refused(string request)
    {
        await ExpectAsync(Refused, Owner, request);
        (await ListKeysAsync()).ShouldBe("x");
    }

    [Theory]
    [InlineData("GET /bucket/x|x-minio-request-tag: nightly")]
    [InlineData("PUT /bucket/new|X-Minio-Request-Tag: nightly")]
    public Task A_header_of_the_callers_own_is_ignored(string request) => ExpectAsync("200", Owner, request);

    [Fact]
    public async Task Versioning_with_exceptions_and_fan_out_are_refused()
    {
        await SetVersioningAsync(Refused, "<ExcludeFolders>true</ExcludeFolders>");
        await SetVersioningAsync(Refused, "<ExcludedPrefixes><Prefix>a/</Prefix></ExcludedPrefixes>");
        Show(await PostAsync(Owner, "new", ("x-minio-fanout-list", "{}"))).ShouldBe(Refused);
    }

    [Fact]
    public async Task Extensions_without_an_effect_are_accepted()
    {
        await SetVersioningAsync("200", "<ExcludedPrefixes/><ExcludeFolders>false</ExcludeFolders>");
        await ExpectAsync("200", Owner, "GET /bucket/x|x-minio-extract: true|x-minio-source-proxy-request: false");
        await ExpectAsync("204", Owner, "DELETE /bucket/x|x-minio-force-delete: false");
        (await ListKeysAsync()).ShouldBe("x x");
    }
}
