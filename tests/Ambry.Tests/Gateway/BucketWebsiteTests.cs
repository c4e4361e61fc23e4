using System.Security.Cryptography;
using System.Text;
using Ambry.Gateway.Websites;
using Ambry.S3.Websites;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

public sealed class BucketWebsiteTests : GatewayTest
{
    private const string Index = "<IndexDocument><Suffix>index.html</Suffix></IndexDocument>";
    private const string Error = "<ErrorDocument><Key>error.html</Key></ErrorDocument>";
    private const string All = "<RedirectAllRequestsTo><HostName>a.test</HostName></RedirectAllRequestsTo>";

    public static TheoryData<string, string> Refused => new()
    {
        { "", "InvalidArgument" },
        { All + Index, "InvalidArgument" },
        { "<IndexDocument><Suffix>a/b</Suffix></IndexDocument>", "InvalidArgument" },
        { Index + "<RoutingRules/>", "MalformedXML" },
        { Rule("", "<HostName>a.test&#10;X: y</HostName>"), "InvalidRequest" },
        { Rule("", "<Protocol>javascript</Protocol>"), "InvalidRequest" },
        { Rule("", "<HttpRedirectCode>300</HttpRedirectCode>"), "InvalidRequest" },
        { Rule("", "<ReplaceKeyWith>a</ReplaceKeyWith><ReplaceKeyPrefixWith/>"), "InvalidRequest" },
    };

    public static TheoryData<string, string, string> Redirects => new()
    {
        { All, "/a%20b?c=d", "301 http://a.test/a%20b?c=d" },
        { Rule("old/", "<ReplaceKeyPrefixWith>new/</ReplaceKeyPrefixWith>"), "/old/a", "301 /new/a" },
        { Rule("old/", "<ReplaceKeyPrefixWith>new/</ReplaceKeyPrefixWith>"), "/other", "404 " },
        { Rule("old/", "<ReplaceKeyPrefixWith/>"), "/old//b.test", "301 /%2Fb.test" },
        { Rule("old/", "<ReplaceKeyPrefixWith/>"), "/old/%5Cb.test%0D%0AX:y", "301 /%5Cb.test%0D%0AX%3Ay" },
        { Rule("a", "<ReplaceKeyWith>b</ReplaceKeyWith><HttpRedirectCode>307</HttpRedirectCode>"), "/aa", "307 /b" },
        { Rule("", "<Protocol>https</Protocol>"), "/a", "301 https://bucket.web.test/a" },
        { Rule("", "<ReplaceKeyPrefixWith>#!/</ReplaceKeyPrefixWith>", 403), "/a?b", "301 /#!/a" },
        { Rule("", "<ReplaceKeyPrefixWith>#!/</ReplaceKeyPrefixWith>", 403), "/", "200 " },
        { Index, "/dir?a=b", "302 /dir/?a=b" },
        { Index, "//b.test", "302 /%2Fb.test/" },
        { Index, "/moved", "301 /caf%C3%A9" },
        { Rule("", "<ReplaceKeyPrefixWith>#!/</ReplaceKeyPrefixWith>", 404), "/a", "301 /#!/a" },
        { Rule("", "<ReplaceKeyPrefixWith>#!/</ReplaceKeyPrefixWith>", 404), "/private/a", "403 " },
        { Rule("", "<HostName>a.test</HostName><ReplaceKeyWith>/</ReplaceKeyWith>"), "/a", "301 http://a.test/" },
        { Rule("blog", "<HostName>a.test</HostName><ReplaceKeyPrefixWith/>"), "/blog/a", "301 http://a.test/a" },
        { Rule("blog", "<ReplaceKeyPrefixWith>/</ReplaceKeyPrefixWith>"), "/blog//b.test", "301 /b.test" },
        { All, "//a?", "301 http://a.test//a" },
    };

    [Fact]
    public async Task The_configuration_is_returned_and_its_deletion_ends_the_site()
    {
        await ConfigureAsync(Index + Error);
        (await World.QueryAsync("/bucket", ("website", ""))).Value("Key").ShouldBe("error.html");

        (await World.SendAsync("DELETE", "/bucket", [("website", "")])).Status.ShouldBe(204);
        (await VisitAsync("/")).Text.ShouldContain("<li>Code: NoSuchWebsiteConfiguration</li>");
        (await VisitAsync("/", host: "missing")).Text.ShouldContain("<li>Code: NoSuchWebsiteConfiguration</li>");
    }

    [Theory]
    [MemberData(nameof(Refused))]
    public async Task A_bad_configuration_is_refused(string content, string code) =>
        (await ConfigureAsync(content)).Code.ShouldBe(code);

    [Theory]
    [MemberData(nameof(Redirects))]
    public async Task A_redirect_goes_only_where_the_owner_has_chosen(string content, string path, string expected)
    {
        await World.PutAsync("/bucket//b.test/index.html", "");
        await World.PutAsync("/bucket/moved", "", ("x-amz-website-redirect-location", "/café"));
        (await ConfigureAsync(content)).Status.ShouldBe(200);

        foreach (var method in (string[])["GET", "HEAD"])
        {
            var answer = await VisitAsync(path, method: method);
            $"{answer.Status} {answer["Location"]}".ShouldBe(expected);
        }
    }

    [Fact]
    public async Task An_error_document_may_redirect()
    {
        await World.PutAsync("/bucket/error.html", "", ("x-amz-website-redirect-location", "/help"));
        await ConfigureAsync(Index + Error);

        var answer = await VisitAsync("/missing");
        $"{answer.Status} {answer["Location"]} {answer["Cache-Control"]}".ShouldBe("301 /help no-store");
    }

    [Fact]
    public async Task The_host_chooses_the_bucket_and_a_folder_has_its_index()
    {
        (await VisitAsync("/", host: "BUCKET:8080")).Text.ShouldBe("home");
        (await VisitAsync("/dir/?acl&versionId=1&response-content-type=a")).Text.ShouldBe("folder");
        (await VisitAsync("/dir/"))["Surrogate-Key"]
            .ShouldBe($"{WebsiteUrls.SurrogateKeyOf("bucket", "dir/index.html")} bucket/bucket");
        (await VisitAsync("/index.html", method: "DELETE")).Status.ShouldBe(405);
    }

    [Fact]
    public async Task Ranges_and_conditions_apply_to_an_object_but_not_to_the_error_document()
    {
        await ConfigureAsync(Index + Error);
        var unchanged = $"If-None-Match: {(await VisitAsync("/"))["ETag"]}";

        (await VisitAsync("/", "Range: bytes=1-2")).ToString().ShouldBe("206 om");
        (await VisitAsync("/", unchanged)).Status.ShouldBe(304);
        (await VisitAsync("/", "Range: bytes=9-")).Status.ShouldBe(416);
        var missing = await VisitAsync("/missing", "Range: bytes=1-2");
        (missing.ToString(), missing["Cache-Control"]).ShouldBe(("404 sorry", "no-store"));
        missing["ETag"].ShouldBe((await VisitAsync("/error.html"))["ETag"]);
        (await VisitAsync("/missing", $"If-None-Match: {missing["ETag"]}")).Status.ShouldBe(404);
    }

    [Fact]
    public async Task A_private_key_looks_like_a_missing_one()
    {
        await World.PutAsync("/bucket/private/index.html", "secret", ("x-amz-website-redirect-location", "/secret"));
        await ConfigureAsync($"{Index}<ErrorDocument><Key>private/index.html</Key></ErrorDocument>");
        (await VisitAsync("/private")).Status.ShouldBe(404);
        var missing = await VisitAsync("/private/missing");
        missing.Status.ShouldBe(403);

        foreach (var path in (string[])["/private/", "/private/index.html", "/private/missing/"])
        {
            (await VisitAsync(path)).ToString().Split("RequestId")[0]
                .ShouldBe(missing.ToString().Split("RequestId")[0]);
        }
    }

    [Fact]
    public async Task A_failure_names_its_causes_but_no_delete_marker()
    {
        await SetAsync("versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>");
        await World.SendAsync("DELETE", "/bucket/error.html");
        await ConfigureAsync(Index + Error);

        var head = await VisitAsync("/error.html", method: "HEAD");

        (head.Status, head["x-amz-error-code"], head["x-amz-delete-marker"]).ShouldBe((404, "NoSuchKey", null));
        (await VisitAsync("/dir", method: "HEAD"))["x-amz-error-code"].ShouldBe("Found");
        (await VisitAsync("/a")).Text.Split("Custom Error Document")[^1].ShouldContain("<li>Key: error.html</li>");
        (await ConfigureAsync(Index.Replace('.', '/'))).Value("ArgumentName").ShouldBe("IndexDocument");
    }

    [Fact]
    public async Task A_plus_leads_to_the_key_with_a_space_unless_it_has_its_own()
    {
        await World.PutAsync("/bucket/a b+c", "spaced");
        await World.PutAsync("/bucket/private/a b", "secret");

        (await VisitAsync("/a+b%2Bc?d+e"))["Location"].ShouldBe("/a%20b%2Bc?d+e");
        (await VisitAsync("/private/a+b")).Status.ShouldBe(403);
        await World.PutAsync("/bucket/a+b+c", "own");
        (await VisitAsync("/a+b%2Bc")).Text.ShouldBe("own");
    }

    [Fact]
    public async Task A_policy_on_tags_does_not_show_which_keys_exist()
    {
        await SetAsync("policy", """
            {"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject",
             "Resource": "arn:aws:s3:::bucket/*", "Condition": {"Null": {"s3:ExistingObjectTag/draft": "true"}}}}
            """);

        ((await VisitAsync("/")).Status, (await VisitAsync("/missing")).Status).ShouldBe((200, 403));
    }

    [Fact]
    public async Task A_public_access_block_holds()
    {
        await SetAsync(
            "publicAccessBlock",
            "<PublicAccessBlockConfiguration><RestrictPublicBuckets>true</RestrictPublicBuckets>"
            + "</PublicAccessBlockConfiguration>");

        (await VisitAsync("/")).Status.ShouldBe(403);
        (await VisitAsync("/dir")).Status.ShouldBe(403);
    }

    [Fact]
    public async Task With_the_right_to_list_a_missing_key_is_named_as_text()
    {
        await AllowAsync("\"s3:GetObject\", \"s3:ListBucket\"");

        var answer = await VisitAsync("/%3Cb%3E");

        (answer.Status, answer["Content-Type"]).ShouldBe((404, "text/html; charset=utf-8"));
        answer.Text.ShouldContain("<li>Key: &lt;b&gt;</li>");
    }

    [Fact]
    public async Task The_CORS_rules_apply()
    {
        await SetAsync(
            "cors",
            "<CORSConfiguration><CORSRule><AllowedOrigin>*</AllowedOrigin><AllowedMethod>GET</AllowedMethod>"
            + "</CORSRule></CORSConfiguration>");
        const string Origin = "Origin: http://a.test";

        (await VisitAsync("/", Origin))["Access-Control-Allow-Origin"].ShouldBe("*");
        (await VisitAsync("/", $"{Origin}\r\nAccess-Control-Request-Method: GET", "OPTIONS")).Status.ShouldBe(200);
    }

    [Fact]
    public async Task The_longest_prefix_gives_anonymous_readers_a_missing_Cache_Control()
    {
        foreach (var (prefix, value) in new[] { ("dir/", "max-age=2"), ("", "max-age=1") })
        {
            var bucket = (await World.Store.Objects.FindBucketAsync("bucket", default)).Value!;
            await new CacheDefaults(World.Store.Objects).SetAsync(bucket, prefix, value, default);
        }

        await World.PutAsync("/bucket/own", "", ("Cache-Control", "no-cache"));
        var plain = Encoding.ASCII.GetBytes("GET /bucket/index.html HTTP/1.1\r\nHost: a\r\n\r\n");

        (await VisitAsync("/dir/"))["Cache-Control"].ShouldBe("max-age=2");
        (await VisitAsync("/", "If-None-Match: *"))["Cache-Control"].ShouldBe("max-age=1");
        (await VisitAsync("/own"))["Cache-Control"].ShouldBe("no-cache");
        (await RawClient.SendAsync(World.Address, plain, null))["Cache-Control"].ShouldBe("max-age=1");
        (await World.GetAsync("/bucket/index.html"))["Cache-Control"].ShouldBeNull();
        CacheDefaults.FaultOf("", "max-age=1\r\nX: y").ShouldNotBeNull();
    }

    [Theory]
    [InlineData("", "private")]
    [InlineData("s-maxage=9", "private")]
    [InlineData("s-maxage=9, Public", "s-maxage=9, Public")]
    public async Task A_page_for_some_visitors_is_not_for_a_shared_cache(string byDefault, string sent)
    {
        await SetAsync("policy", """
            {"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject",
             "Resource": "arn:aws:s3:::bucket/*", "Condition": {"StringLike": {"aws:Referer": "http://a.test/*"}}}}
            """);
        if (byDefault is not "")
        {
            var bucket = (await World.Store.Objects.FindBucketAsync("bucket", default)).Value!;
            await new CacheDefaults(World.Store.Objects).SetAsync(bucket, "", byDefault, default);
        }

        var answer = await VisitAsync("/", "Referer: http://a.test/");

        (answer.Status, answer["Cache-Control"]).ShouldBe((200, sent));
    }

    [Fact]
    public async Task The_redirect_of_a_rule_is_purged_with_its_bucket()
    {
        await ConfigureAsync(All);

        (await VisitAsync("/a"))["Surrogate-Key"].ShouldEndWith(" bucket/bucket");
    }

    private protected override async Task PrepareAsync()
    {
        await base.PrepareAsync();
        await World.PutAsync("/bucket/index.html", "home");
        await World.PutAsync("/bucket/dir/index.html", "folder");
        await World.PutAsync("/bucket/error.html", "sorry");
        await AllowAsync("\"s3:GetObject\"");
        await ConfigureAsync(Index);
    }

    private static string Rule(string prefix, string redirect, int? status = null) =>
        $"{Index}<RoutingRules><RoutingRule><Condition><KeyPrefixEquals>{prefix}</KeyPrefixEquals>"
        + (status is null ? "" : $"<HttpErrorCodeReturnedEquals>{status}</HttpErrorCodeReturnedEquals>")
        + $"</Condition><Redirect>{redirect}</Redirect></RoutingRule></RoutingRules>";

    private Task AllowAsync(string actions) => SetAsync("policy", $$"""
        {"Version": "2012-10-17", "Statement": [
          {"Effect": "Allow", "Principal": "*", "Action": [{{actions}}],
           "Resource": ["arn:aws:s3:::bucket", "arn:aws:s3:::bucket/*"]},
          {"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::bucket/private/*"}]}
        """);

    private async Task SetAsync(string selector, string document)
    {
        var body = Encoding.UTF8.GetBytes(document);
        var digest = ("x-amz-checksum-sha256", Convert.ToBase64String(SHA256.HashData(body)));
        (await World.SendAsync("PUT", "/bucket", [(selector, "")], [digest], body)).Status.ShouldBeLessThan(300);
    }

    private Task<Answer> ConfigureAsync(string content) => World.SendAsync(
        "PUT",
        "/bucket",
        [("website", "")],
        body: Encoding.UTF8.GetBytes($"<WebsiteConfiguration>{content}</WebsiteConfiguration>"));

    private async Task<Answer> VisitAsync(
        string path, string header = "Accept: */*", string method = "GET", string host = "bucket.web.test")
    {
        World.WebsiteDomains = ["web.test"];
        var head = Encoding.ASCII.GetBytes($"{method} {path} HTTP/1.1\r\nHost: {host}\r\n{header}\r\n\r\n");
        var answer = await RawClient.SendAsync(World.Address, head, null);
        World.WebsiteDomains = null;
        return answer;
    }
}
