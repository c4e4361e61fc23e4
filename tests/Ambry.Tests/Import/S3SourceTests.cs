using System.Net;
using System.Text;
using Ambry.Import.Sources;
using Ambry.Network;
using Ambry.S3.Client;
using Ambry.Tests.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Import;

/// <summary>Responses that S3 documents, and that no local server gives on demand.</summary>
public sealed class S3SourceTests
{
    private static readonly SourceBucket Plain = new("bucket", false, false, false);
    private static readonly SourceVersion Object = new(MetadataSamples.Key("key"), null, 6, "e", MetadataSamples.Time);

    private readonly List<HttpRequestMessage> _requests = [];

    [Fact]
    public async Task A_listing_goes_on_through_throttling_and_empty_pages()
    {
        using S3Source source = SourceOf(
            Error(503, "SlowDown"),
            Page("<IsTruncated>true</IsTruncated><NextContinuationToken>t+1</NextContinuationToken>"),
            Page($"<IsTruncated>false</IsTruncated><EncodingType>url</EncodingType>{Entry("Contents", "a+b%2B")}"));

        (await source.ListAsync(Plain, new(), default).SingleAsync()).Key.ToString().ShouldBe("a b+");
        _requests[^1].RequestUri!.Query.ShouldContain("continuation-token=t%2B1");
    }

    [Fact]
    public async Task Markers_that_are_listed_after_all_objects_find_their_places()
    {
        using S3Source source = SourceOf(Page("<IsTruncated>false</IsTruncated>"
            + Entry("Version", "a", 3) + Entry("Version", "a", 1) + Entry("Version", "c", 1, isLatest: true)
            + Entry("DeleteMarker", "a", 3, isLatest: true) + Entry("DeleteMarker", "a", 2)
            + Entry("DeleteMarker", "b")));

        (await source.ListAsync(Plain with { HasVersions = true }, new(), default).ToListAsync())
            .Select(one => $"{one.Key}{one.LastModified.Second}{(one.IsMarker ? "-" : "")}")
            .ShouldBe(["a3-", "a3", "a2-", "a1", "b0-", "c1"]);
    }

    [Fact]
    public async Task Googles_generations_are_paged_without_markers_and_a_deleted_key_stays_deleted()
    {
        const string More = "<IsTruncated>true</IsTruncated>";
        using S3Source source = SourceOf(
            Page(More + Entry("Version", "a", 1) + Entry("Version", "b", 1)),
            Page(More + Entry("Version", "b", 1) + Entry("Version", "b", 2)),
            Page("<IsTruncated>false</IsTruncated>" + Entry("Version", "b", 3, isLatest: true)));

        (await source.ListAsync(Plain with { HasVersions = true, IsGoogle = true }, new(), default).ToListAsync())
            .Select(one => $"{one.Key}{one.LastModified.Second}{(one.IsMarker ? "-" : "")}")
            .ShouldBe(["a1-", "a1", "b3", "b2", "b1"]);
        _requests[1].RequestUri!.Query.ShouldEndWith("key-marker=a&max-keys=1000&versions=");
        _requests[2].RequestUri!.Query.ShouldContain("key-marker=b&max-keys=1000&version-id-marker=Version2");
    }

    [Theory]
    [InlineData("<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>", "does not advance")]
    [InlineData("<html><body>Sign in</body></html>", "does not answer with a listing")]
    public async Task A_broken_listing_never_passes_for_a_short_one(string body, string message)
    {
        using S3Source source = SourceOf(Response(200, body));

        (await Should.ThrowAsync<SourceException>(() => source.ListKeyAsync(Plain, Object.Key, default)))
            .Message.ShouldContain(message);
    }

    [Theory]
    [InlineData(400, "ExpiredToken", "Unavailable", "valid keys")]
    [InlineData(403, "InvalidObjectState", "Refused", "archived")]
    [InlineData(403, "AccessDenied", "Refused", "AccessDenied")]
    [InlineData(404, "NoSuchKey", "Changed", "changed")]
    public async Task A_refused_object_names_its_cause(int status, string code, string fault, string message)
    {
        using S3Source source = SourceOf(Error(status, code));

        var thrown = await Should.ThrowAsync<SourceException>(() => source.OpenAsync(Plain, Object, true, default));

        thrown.Fault.ToString().ShouldBe(fault);
        thrown.Message.ShouldContain(message);
    }

    [Fact]
    public async Task Content_that_breaks_off_continues_with_the_rest_of_the_same_object()
    {
        HttpResponseMessage rest = Response(206, "def");
        rest.Content.Headers.ContentRange = new(3, 5, 6);
        using S3Source source = SourceOf(Content("abc"), Error(501, "NotImplemented"), rest);

        await using SourceObject opened = await source.OpenAsync(Plain, Object, withContent: true, default);

        using var reader = new StreamReader(opened.Content);
        (await reader.ReadToEndAsync()).ShouldBe("abcdef");
        $"{_requests[^1].Headers.Range} {_requests[^1].Headers.IfMatch}".ShouldBe("bytes=3-5 \"e\"");
    }

    [Fact]
    public async Task A_lock_that_the_keys_may_not_read_fails_the_object()
    {
        using S3Source source = SourceOf(Content("abcdef"), Response(200, "<Tagging/>"), Error(403, "AccessDenied"));

        (await Should.ThrowAsync<SourceException>(
            () => source.OpenAsync(Plain with { HasLock = true }, Object, withContent: true, default)))
            .Message.ShouldContain("its retention cannot be read");
    }

    [Fact]
    public async Task Tags_are_asked_for_until_the_source_has_shown_that_it_counts_them()
    {
        const string Tagged = "<Tagging><TagSet><Tag><Key>k</Key><Value>v</Value></Tag></TagSet></Tagging>";
        using S3Source source = SourceOf(Content(""), Response(200, "<Tagging/>"), Content(""), Response(200, Tagged));

        (await source.OpenAsync(Plain, Object, withContent: false, default)).Labels.Tags.ShouldBeEmpty();
        (await source.OpenAsync(Plain, Object, withContent: false, default)).Labels.Tags.ShouldBe([new("k", "v")]);
    }

    [Theory]
    [InlineData("127.0.0.1", true)]
    [InlineData("10.1.2.3", true)]
    [InlineData("169.254.169.254", false)]
    [InlineData("::ffff:169.254.169.254", false)]
    [InlineData("fd00:ec2::254", false)]
    [InlineData("0.0.0.0", false)]
    public void A_source_may_be_private_but_is_never_a_clouds_metadata_service(string address, bool isAllowed) =>
        new OutboundGuard(["http://old:9000"], "") { IsListedByCall = true }
            .Allows(new Uri("http://old:9000/bucket"), IPAddress.Parse(address)).ShouldBe(isAllowed);

    private static string Entry(string kind, string key, int second = 0, bool isLatest = false) =>
        $"<{kind}><Key>{key}</Key><VersionId>{kind}{second}</VersionId><IsLatest>{(isLatest ? "true" : "false")}"
        + $"</IsLatest><Size>1</Size><LastModified>2026-01-01T00:00:0{second}.000Z</LastModified></{kind}>";

    private static HttpResponseMessage Page(string inner) => Response(200, $"<ListResult>{inner}</ListResult>");

    private static HttpResponseMessage Error(int status, string code) =>
        Response(status, $"<Error><Code>{code}</Code><Message>No.</Message></Error>");

    private static HttpResponseMessage Content(string text)
    {
        HttpResponseMessage response = Response(200, text);
        (response.Headers.ETag, response.Content.Headers.ContentLength) = (new("\"e\""), Object.SizeBytes);
        return response;
    }

    private static HttpResponseMessage Response(int status, string body) =>
        new((HttpStatusCode)status) { Content = new ByteArrayContent(Encoding.UTF8.GetBytes(body)) };

    private S3Source SourceOf(params HttpResponseMessage[] responses)
    {
        var http = new HttpClient(new Script(new(responses), _requests));
        var client = new S3Client(http, new Uri("http://source.test"), keys: null, TimeProvider.System);
        return new S3Source(http, new S3Calls(client, isPatient: false, TimeProvider.System));
    }

    private sealed class Script(Queue<HttpResponseMessage> responses, List<HttpRequestMessage> requests)
        : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken token)
        {
            requests.Add(request);
            return Task.FromResult(responses.Dequeue());
        }
    }
}
