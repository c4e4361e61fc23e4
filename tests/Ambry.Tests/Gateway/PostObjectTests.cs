using System.Globalization;
using System.Text;
using System.Text.Json;
using Ambry.Gateway;
using Ambry.Tests.S3.Auth;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>Uploads as a page's form sends them, under a policy that its server signed.</summary>
public sealed class PostObjectTests : GatewayTest
{
    private const string HelloMd5 = "5d41402abc4b2a76b9719d911017c592";
    private const string Page = "https://app.example";

    private static readonly byte[] Hello = "hello"u8.ToArray();

    private protected override GatewayOptions Options => new() { Cors = new CorsOptions { AllowedOrigins = [Page] } };

    [Fact]
    public async Task A_form_stores_its_file_with_what_its_fields_say()
    {
        var answer = await PostAsync(
            [
                ("key", "a b/${filename}"),
                ("acl", "private"),
                ("Content-Type", "text/plain"),
                ("Cache-Control", "max-age=9"),
                ("Content-MD5", ""),
                ("x-amz-meta-Colour", "red"),
            ],
            Hello);
        answer.Status.ShouldBe(204, answer.ToString());
        answer.Body.ShouldBeEmpty();
        answer["ETag"].ShouldBe($"\"{HelloMd5}\"");
        answer["Location"].ShouldBe($"http://{World.Address}/bucket/a%20b%2Fa.txt");
        answer["Access-Control-Allow-Origin"].ShouldBe(Page);
        var stored = await World.GetAsync("/bucket/a b/a.txt");
        stored.Text.ShouldBe("hello");
        stored["Content-Type"].ShouldBe("text/plain");
        stored["Cache-Control"].ShouldBe("max-age=9");
        stored["x-amz-meta-colour"].ShouldBe("red");
    }

    [Theory]
    [InlineData("200", 200)]
    [InlineData("201", 201)]
    [InlineData("204", 204)]
    [InlineData("404", 204)]
    public async Task The_form_chooses_among_three_answers(string wanted, int status)
    {
        var answer = await PostAsync([("key", "k&1"), ("success_action_status", wanted)], Hello);
        answer.Status.ShouldBe(status, answer.ToString());
        if (status != 201)
        {
            answer.Body.ShouldBeEmpty();
            return;
        }

        answer.Xml.Name.ToString().ShouldBe("PostResponse");
        answer.Value("Location").ShouldBe(answer["Location"]);
        answer.Value("Bucket").ShouldBe("bucket");
        answer.Value("Key").ShouldBe("k&1");
        answer.Value("ETag").ShouldBe($"\"{HelloMd5}\"");
    }

    [Theory]
    [InlineData("success_action_redirect", "https://app.example/done", "https://app.example/done?")]
    [InlineData("redirect", "http://app.example/done?a=1#top", "http://app.example/done?a=1&")]
    public async Task The_browser_is_sent_on_and_told_what_was_stored(string field, string page, string start)
    {
        var answer = await PostAsync([("key", "a/b"), (field, page)], Hello);
        answer.Status.ShouldBe(303, answer.ToString());
        var end = page.EndsWith("#top", StringComparison.Ordinal) ? "#top" : "";
        answer["Location"].ShouldBe($"{start}bucket=bucket&key=a%2Fb&etag=%22{HelloMd5}%22{end}");
    }

    [Theory]
    [InlineData("/done")]
    [InlineData("javascript:alert(1)")]
    [InlineData("https://app.example/\r\nx-evil: 1")]
    public async Task A_page_that_is_none_is_passed_over(string page)
    {
        var answer = await PostAsync([("key", "k"), ("success_action_redirect", page)], Hello);
        answer.Status.ShouldBe(204, answer.ToString());
        answer["x-evil"].ShouldBeNull();
    }

    [Fact]
    public async Task What_the_policy_does_not_allow_stores_nothing()
    {
        (string, string)[] fields = [("key", "k"), ("x-amz-meta-a", "1")];
        var answer = await PostAsync(fields, Hello, """["starts-with", "$key", "user/"], {"x-amz-meta-a": "1"}""");
        answer.Status.ShouldBe(403);
        answer.Code.ShouldBe("AccessDenied");
        answer.Value("Message").ShouldBe(
            """Invalid according to Policy: Policy Condition failed: ["starts-with", "$key", "user/"]""");
        answer["Access-Control-Allow-Origin"].ShouldBe(Page);
        (await PostAsync(fields, Hello, """{"key": "k"}""")).Value("Message")
            .ShouldBe("Invalid according to Policy: Extra input fields: x-amz-meta-a");
        (await World.HeadAsync("/bucket/k")).Status.ShouldBe(404);
    }

    [Theory]
    [InlineData(5, 10, 204, null)]
    [InlineData(0, 5, 204, null)]
    [InlineData(6, 10, 400, "EntityTooSmall")]
    [InlineData(0, 4, 400, "EntityTooLarge")]
    public async Task The_length_of_the_file_has_limits(int least, int most, int status, string? code)
    {
        var answer = await PostAsync(
            [("key", "k")], Hello, $$"""{"key": "k"}, ["content-length-range", {{least}}, {{most}}]""");
        answer.Status.ShouldBe(status, answer.ToString());
        answer.Code.ShouldBe(code);
        (await World.HeadAsync("/bucket/k")).Status.ShouldBe(code is null ? 200 : 404);
        if (code is not null)
        {
            answer.Value("ProposedSize").ShouldBe("5");
            answer.Value(least > 0 ? "MinSizeAllowed" : "MaxSizeAllowed")
                .ShouldBe((least > 0 ? least : most).ToString(CultureInfo.InvariantCulture));
        }
    }

    [Fact]
    public async Task A_file_that_is_too_long_is_not_read_to_its_end()
    {
        var answer = await PostAsync(
            [("key", "k")], new byte[8 << 20], """{"key": "k"}, ["content-length-range", 0, 100000]""");
        answer.Code.ShouldBe("EntityTooLarge");
        answer.IsWhole.ShouldBeTrue();
        answer["Connection"].ShouldBe("close");
        World.Store.ContentBytesRead.ShouldBeLessThan(200_000);
    }

    [Theory]
    [InlineData("x-amz-checksum-crc32", "NhCmhg==", null)]
    [InlineData("x-amz-checksum-crc32", "AAAAAA==", "BadDigest")]
    [InlineData("Content-MD5", "XUFAKrxLKna5cZ2REBfFkg==", null)]
    [InlineData("Content-MD5", "AAAAAAAAAAAAAAAAAAAAAA==", "BadDigest")]
    [InlineData("x-amz-server-side-encryption", "aws:kms:dsse", "NotImplemented")]
    [InlineData("acl", "public-read", "AccessControlListNotSupported")]
    [InlineData("tagging", "<Tagging><TagSet/></Tagging>", null)]
    [InlineData("tagging", "<Tagging>", "MalformedXML")]
    [InlineData("x-amz-tagging", "a=1&a=2", "InvalidArgument")]
    [InlineData("x-amz-expected-bucket-owner", "111122223333", "AccessDenied")]
    [InlineData("x-amz-trailer", "x-amz-checksum-crc32", "MalformedTrailerError")]
    public async Task A_field_means_what_its_header_means(string name, string value, string? code)
    {
        var answer = await PostAsync([("key", "k"), (name, value)], Hello);
        answer.Code.ShouldBe(code, answer.ToString());
        (await World.HeadAsync("/bucket/k")).Status.ShouldBe(code is null ? 200 : 404);
    }

    [Fact]
    public async Task Tags_come_as_a_document()
    {
        (await PostAsync([("key", "k"), ("tagging", TagDocuments.Write(("a", "1")))], Hello)).Status.ShouldBe(204);
        (await World.QueryAsync("/bucket/k", ("tagging", ""))).Value("Key").ShouldBe("a");
    }

    [Fact]
    public async Task A_condition_of_the_request_holds()
    {
        (await PostAsync([("key", "k")], Hello, extraHead: "If-None-Match: *\r\n")).Status.ShouldBe(204);
        (await PostAsync([("key", "k")], [1], extraHead: "If-None-Match: *\r\n")).Code.ShouldBe("PreconditionFailed");
        (await World.GetAsync("/bucket/k")).Text.ShouldBe("hello");
    }

    [Fact]
    public async Task Without_a_signature_or_with_a_strangers_it_is_denied()
    {
        var anonymous = FormBody.Join(FormBody.Field("key", "k"), FormBody.File(Hello));
        (await SendAsync(anonymous)).Code.ShouldBe("AccessDenied");
        (await PostAsync([("key", "k")], Hello, accessKey: GatewayWorld.StrangerKey)).Code.ShouldBe("AccessDenied");
    }

    [Fact]
    public async Task A_form_is_told_what_it_lacks()
    {
        (await PostAsync([], Hello)).Value("ArgumentName").ShouldBe("key");
        (await SendAsync(FormBody.Join(FormBody.Field("key", "k")))).Value("Message")
            .ShouldBe("POST requires exactly one file upload per request.");
        (await PostAsync([("key", "a\0b")], Hello)).Code.ShouldBe("InvalidArgument");
        (await PostAsync([("key", new string('a', 1025))], Hello)).Code.ShouldBe("KeyTooLongError");
        (await PostAsync([("key", "k")], Hello, path: "/nowhere")).Code.ShouldBe("NoSuchBucket");
        (await SendAsync(Hello, contentType: "text/plain")).Value("Condition")
            .ShouldBe("Bucket POST must be of the enclosure-type multipart/form-data");
    }

    [Fact]
    public async Task A_form_locks_its_version_and_a_later_form_leaves_it()
    {
        await World.SendAsync("PUT", "/locked", headers: [("x-amz-bucket-object-lock-enabled", "true")]);
        var first = await PostAsync([("key", "k"), ("x-amz-object-lock-legal-hold", "ON")], Hello, path: "/locked");
        (await PostAsync([("key", "k")], [1], path: "/locked")).Status.ShouldBe(204);

        var version = ("versionId", first["x-amz-version-id"]!);
        (await World.SendAsync("DELETE", "/locked/k", [version])).Status.ShouldBe(403);
        (await World.QueryAsync("/locked/k", version)).Body.ShouldBe(Hello);
    }

    /// <param name="conditions">Left out, each field has its value as its condition.</param>
    private Task<Answer> PostAsync(
        (string Name, string Value)[] fields,
        byte[] file,
        string? conditions = null,
        string accessKey = GatewayWorld.AccessKey,
        string path = "/bucket",
        string extraHead = "")
    {
        var now = World.Time.GetUtcNow();
        var signer = new RequestSigner(accessKey, GatewayWorld.Secret, World.Options.Region, now);
        (string Name, string Value)[] signing =
        [
            ("x-amz-algorithm", "AWS4-HMAC-SHA256"),
            ("x-amz-credential", $"{accessKey}/{signer.Scope}"),
            ("x-amz-date", signer.Timestamp),
        ];
        var own = fields.Select(field => (field.Name, field.Value.Replace("${filename}", "a.txt")));
        var policy = Policy(
            [("bucket", path[1..]), .. signing, .. conditions is null ? own : []], conditions, now.AddMinutes(1));
        return SendAsync(
            FormBody.Join(
            [
                .. fields.Concat(signing).Select(field => FormBody.Field(field.Name, field.Value)),
                FormBody.Field("policy", policy),
                FormBody.Field("x-amz-signature", signer.SignText(policy)),
                FormBody.File(file),
            ]),
            path,
            extraHead: extraHead);
    }

    private static string Policy(
        IEnumerable<(string Name, string Value)> exact, string? conditions, DateTimeOffset expiration)
    {
        var all = exact.Select(
            pair => $"{{{JsonSerializer.Serialize(pair.Name)}: {JsonSerializer.Serialize(pair.Value)}}}");
        var until = expiration.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
        var list = string.Join(", ", conditions is null ? all : all.Append(conditions));
        return Convert.ToBase64String(
            Encoding.UTF8.GetBytes($$"""{"expiration": "{{until}}", "conditions": [{{list}}]}"""));
    }

    private Task<Answer> SendAsync(
        byte[] body, string path = "/bucket", string contentType = FormBody.ContentType, string extraHead = "") =>
        RawClient.SendAsync(
            World.Address,
            Encoding.ASCII.GetBytes(
                $"POST {path} HTTP/1.1\r\nHost: {World.Address}\r\nOrigin: {Page}\r\n{extraHead}"
                + $"Content-Type: {contentType}\r\nContent-Length: {body.Length}\r\n\r\n"),
            body);
}
