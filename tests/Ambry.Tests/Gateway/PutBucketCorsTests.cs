using Ambry.Gateway;
using Ambry.Gateway.Documents;
using Ambry.Gateway.Pipeline;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

public sealed class PutBucketCorsTests : GatewayTest
{
    private const string Page = "https://app.example";

    private const string Rules =
        """
        <CORSConfiguration>
          <CORSRule>
            <ID>uploads</ID>
            <AllowedOrigin>https://app.example</AllowedOrigin><AllowedOrigin>https://*.app.example</AllowedOrigin>
            <AllowedMethod>GET</AllowedMethod><AllowedMethod>PUT</AllowedMethod>
            <AllowedHeader>content-*</AllowedHeader><AllowedHeader>X-Amz-Date</AllowedHeader>
            <ExposeHeader>ETag</ExposeHeader><ExposeHeader>x-amz-request-id</ExposeHeader>
            <MaxAgeSeconds>300</MaxAgeSeconds>
          </CORSRule>
          <CORSRule><AllowedOrigin>*</AllowedOrigin><AllowedMethod>GET</AllowedMethod></CORSRule>
        </CORSConfiguration>
        """;

    [Fact]
    public async Task From_then_on_preflights_are_answered_by_the_first_rule_that_allows_them()
    {
        (await PutAsync(Rules)).Status.ShouldBe(200);
        var answer = await World.PreflightAsync("/bucket/key", Page, "PUT", "Content-Type,x-amz-date");
        answer.Status.ShouldBe(200, answer.ToString());
        answer["Access-Control-Allow-Origin"].ShouldBe(Page);
        answer["Access-Control-Allow-Credentials"].ShouldBe("true");
        answer["Access-Control-Allow-Methods"].ShouldBe("GET, PUT");
        answer["Access-Control-Allow-Headers"].ShouldBe("content-type, x-amz-date");
        answer["Access-Control-Expose-Headers"].ShouldBe("ETag, x-amz-request-id");
        answer["Access-Control-Max-Age"].ShouldBe("300");
        answer["Vary"].ShouldBe("Origin, Access-Control-Request-Headers, Access-Control-Request-Method");
        answer["Content-Length"].ShouldBe("0");
    }

    [Fact]
    public async Task A_rule_for_everybody_names_nobody_and_lets_no_credentials_through()
    {
        await PutAsync(Rules);
        var answer = await World.PreflightAsync("/bucket/key", "https://other.example", "GET");
        answer["Access-Control-Allow-Origin"].ShouldBe("*");
        answer["Access-Control-Allow-Credentials"].ShouldBeNull();
        answer["Access-Control-Allow-Headers"].ShouldBeNull();
        answer["Access-Control-Max-Age"].ShouldBeNull();
    }

    [Theory]
    [InlineData("/bucket/key", "https://other.example", "PUT", "", "OBJECT")]
    [InlineData("/bucket", Page, "DELETE", "", "BUCKET")]
    [InlineData("/bucket/key", Page, "PUT", "x-amz-acl", "OBJECT")]
    public async Task What_no_rule_allows_is_forbidden(
        string path, string origin, string method, string headers, string resource)
    {
        await PutAsync(Rules);
        var answer = await World.PreflightAsync(path, origin, method, headers);
        answer.Status.ShouldBe(403);
        answer.Code.ShouldBe("AccessForbidden");
        answer.Value("Message")!.ShouldStartWith("CORSResponse: This CORS request is not allowed.");
        answer.Value("Method").ShouldBe(method);
        answer.Value("ResourceType").ShouldBe(resource);
        answer["Access-Control-Allow-Origin"].ShouldBeNull();
    }

    [Fact]
    public async Task Answers_and_errors_of_the_bucket_carry_the_headers()
    {
        await PutAsync(Rules);
        await World.PutAsync("/bucket/key", "x");
        foreach (var (path, status) in new[] { ("/bucket/key", 200), ("/bucket/absent", 404) })
        {
            var answer = await World.GetAsync(path, ("Origin", "https://beta.app.example"));
            answer.Status.ShouldBe(status);
            answer["Access-Control-Allow-Origin"].ShouldBe("https://beta.app.example");
            answer["Access-Control-Expose-Headers"].ShouldBe("ETag, x-amz-request-id");
        }

        var denied = await World.SendAsync(
            "GET", "/bucket/key", headers: [("Origin", Page)], accessKey: GatewayWorld.StrangerKey);
        denied.Status.ShouldBe(403);
        denied["Access-Control-Allow-Origin"].ShouldBe(Page);
    }

    [Fact]
    public async Task A_request_that_no_rule_allows_is_served_without_the_headers()
    {
        await PutAsync(Rules);
        var answer = await World.SendAsync(
            "PUT", "/bucket/key", headers: [("Origin", "https://other.example")], body: []);
        answer.Status.ShouldBe(200);
        answer["Access-Control-Allow-Origin"].ShouldBeNull();
    }

    [Fact]
    public async Task Caches_are_told_even_when_no_page_asks()
    {
        await PutAsync(Rules);
        await World.PutAsync("/bucket/key", "x");
        (await World.GetAsync("/bucket/key"))["Vary"]!.ShouldContain("Origin");
        await World.CreateBucketAsync("other");
        (await World.HeadAsync("/other"))["Vary"].ShouldBeNull();
    }

    [Fact]
    public async Task New_rules_take_the_place_of_all_old_ones()
    {
        await PutAsync(Rules);
        await PutAsync(
            """
            <CORSConfiguration><CORSRule>
              <AllowedOrigin>https://new.example</AllowedOrigin><AllowedMethod>GET</AllowedMethod>
            </CORSRule></CORSConfiguration>
            """);
        (await World.PreflightAsync("/bucket/key", Page, "GET")).Status.ShouldBe(403);
        (await World.PreflightAsync("/bucket/key", "https://new.example", "GET")).Status.ShouldBe(200);
    }

    [Fact]
    public async Task Rules_are_parsed_once()
    {
        await PutAsync(Rules);
        var cors = new Cors(World.Store.Objects, new CorsDocument(World.Store.Objects), new CorsOptions());
        var rules = await cors.FindRulesAsync("bucket", isPage: true, CancellationToken.None);
        rules!.Rules.Count.ShouldBe(2);
        (await cors.FindRulesAsync("bucket", isPage: true, CancellationToken.None)).ShouldBeSameAs(rules);
    }

    [Fact]
    public async Task Broken_rules_change_nothing()
    {
        await PutAsync(Rules);
        (await PutAsync("<CORSConfiguration></CORSConfiguration>")).Code.ShouldBe("MalformedXML");
        (await World.PreflightAsync("/bucket/key", Page, "PUT")).Status.ShouldBe(200);
    }

    [Fact]
    public async Task A_document_without_a_digest_or_too_long_is_refused()
    {
        var bare = await World.SendAsync("PUT", "/bucket", [("cors", "")], body: "<CORSConfiguration/>"u8.ToArray());
        bare.Code.ShouldBe("InvalidRequest");
        var long64 = $"<CORSConfiguration><!--{new string('x', 64 * 1024)}--></CORSConfiguration>";
        (await PutAsync(long64)).Code.ShouldBe("MaxMessageLengthExceeded");
    }

    [Fact]
    public async Task A_bucket_that_is_not_there_gets_none() =>
        (await World.PutDocumentAsync("/nowhere", "cors", Rules)).Code.ShouldBe("NoSuchBucket");

    private Task<Answer> PutAsync(string rules) => World.PutDocumentAsync("/bucket", "cors", rules);
}
