using Ambry.Gateway;
using Ambry.Gateway.Documents;
using Ambry.S3.CrossOrigin;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

public sealed class BrowserUploadsTests
{
    private const string Page = "https://app.example";

    [Fact]
    public void A_page_may_send_parts_and_read_their_tags()
    {
        var rules = Parse(BrowserUploads.Allow(null, [Page]));
        foreach (var method in new[] { "PUT", "POST", "GET", "HEAD", "DELETE" })
        {
            var asked = CorsRequest.Read(Page, method, "content-type,x-amz-checksum-crc32", "OPTIONS")!;
            rules.Find(asked)!.ExposedHeaders.ShouldContain("ETag");
        }

        rules.Find(CorsRequest.Read("https://other.example", "PUT", null, "OPTIONS")!).ShouldBeNull();
    }

    [Fact]
    public void Origins_add_up_and_other_rules_stay_behind()
    {
        var first = BrowserUploads.Allow(null, [Page]);
        var other = new CorsRule(["*"], ["GET"]) { Id = "read" };
        var both = new CorsConfiguration([other, .. Parse(first).Rules]);
        var after = Parse(BrowserUploads.Allow(
            BucketDocument.ToBytes(both), ["https://new.example", Page]));
        after.Rules.Select(rule => rule.Id).ShouldBe([BrowserUploads.RuleId, "read"]);
        after.Rules[0].Origins.ShouldBe([Page, "https://new.example"]);
    }

    [Fact]
    public void A_bucket_with_all_the_rules_it_may_have_gets_no_other()
    {
        var full = new CorsConfiguration([.. Enumerable.Repeat(new CorsRule(["*"], ["GET"]), 100)]);
        BrowserUploads.Allow(BucketDocument.ToBytes(full), [Page]).ShouldBeNull();
    }

    [Theory]
    [InlineData("https://app.example", true)]
    [InlineData("http://localhost:3000", true)]
    [InlineData("https://*.app.example", true)]
    [InlineData("https://App.Example", true)]
    [InlineData("*", true)]
    [InlineData("https://app.example/", false)]
    [InlineData("https://app.example/upload", false)]
    [InlineData("app.example", false)]
    [InlineData("https://*.*.example", false)]
    [InlineData("", false)]
    public void An_origin_ends_with_its_host_or_port(string text, bool isOrigin) =>
        BrowserUploads.IsOrigin(text).ShouldBe(isOrigin);

    private static CorsConfiguration Parse(ReadOnlyMemory<byte>? document) => CorsConfiguration.Parse(document!.Value);
}
