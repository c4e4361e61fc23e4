using Ambry.Tests.S3.Auth;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway.Presigned;

/// <summary>What the bearer of a presigned URL may add to it, and what it cannot remove.</summary>
public sealed class PresignedLimitsTests : GatewayTest
{
    private const string Key = "/bucket/key";
    private const string ContentHash = "x-amz-content-sha256";

    private static readonly byte[] Hello = "hello"u8.ToArray();

    [Theory]
    [InlineData("GET")]
    [InlineData("PUT")]
    public async Task The_payload_header_needs_no_signature_of_its_own(string method)
    {
        await World.PutAsync(Key, "old");
        var url = World.Presign(method, Key, []);
        var body = method == "PUT" ? Hello : null;

        (await World.SendAsync(url.WithHeaders((ContentHash, "UNSIGNED-PAYLOAD")), body)).Status.ShouldBe(200);
        foreach (var other in (string[])[RequestSigner.Sha256Hex(Hello), "STREAMING-UNSIGNED-PAYLOAD-TRAILER"])
        {
            (await World.SendAsync(url.WithHeaders((ContentHash, other)), body)).Code.ShouldBe("SignatureDoesNotMatch");
        }
    }

    [Theory]
    [InlineData("If-None-Match", "*", "")]
    [InlineData("If-Match", "\"x\"", "*")]
    public async Task A_header_does_not_lift_a_condition_of_the_url(string name, string value, string sent)
    {
        await World.PutAsync(Key, "old");

        var answer = await World.SendAsync(World.Presign("PUT", Key, [(name, value)]).WithHeaders((name, sent)), Hello);

        answer.Code.ShouldBe("InvalidArgument");
        (await World.GetAsync(Key)).Text.ShouldBe("old");
    }

    /// <summary>The AWS SDK for JavaScript 2 does not sign the type, and a browser sends its own.</summary>
    [Fact]
    public async Task A_content_type_header_wins_unless_the_type_is_signed()
    {
        var (type, sent) = (("Content-Type", "image/png"), ("Content-Type", "text/plain"));

        (await World.SendAsync(World.Presign("PUT", Key, [type]).WithHeaders(sent), Hello)).Status.ShouldBe(200);
        (await World.HeadAsync(Key))["Content-Type"].ShouldBe("text/plain");
        (await World.SendAsync(World.Presign("PUT", Key, [type], type).WithHeaders(sent), Hello)).Code
            .ShouldBe("SignatureDoesNotMatch");
    }

    [Fact]
    public async Task A_signed_length_is_compared_with_the_header_and_not_with_the_query()
    {
        var length = ("Content-Length", "1");

        var answer = await World.SendAsync(World.Presign("PUT", Key, [length], length).WithHeaders(), Hello);

        answer.Code.ShouldBe("SignatureDoesNotMatch");
    }

    [Fact]
    public async Task A_checksum_that_an_sdk_computed_before_it_knew_the_body_is_not_compared()
    {
        var (empty, algorithm) = (("x-amz-checksum-crc32", "AAAAAA=="), ("x-amz-sdk-checksum-algorithm", "CRC32"));
        foreach (var query in ((string, string)[][])[[empty], [("x-amz-checksum-crc32", "AQEBAQ=="), algorithm]])
        {
            (await World.SendAsync(World.Presign("PUT", Key, query), Hello)).Status.ShouldBe(200);
        }

        var listed = World.Presign("PUT", Key, [empty, algorithm], empty).WithHeaders();
        (await World.SendAsync(listed, Hello)).Code.ShouldBe("BadDigest");
    }

    [Fact]
    public async Task A_checksum_that_version_2_signed_as_a_header_holds_when_it_is_moved_into_the_query()
    {
        var url = World.PresignOld("PUT", Key, [], ("x-amz-checksum-crc32", "AAAAAA==")).WithHeaders();

        var answer = await World.SendAsync(url with { Target = url.Target + "&x-amz-checksum-crc32=AAAAAA==" }, Hello);

        answer.Code.ShouldBe("BadDigest");
    }

    [Fact]
    public async Task A_value_of_version_2_cannot_swallow_the_version_id()
    {
        await World.EnableVersioningAsync();
        var version = (await World.PutAsync(Key, "shared"))["x-amz-version-id"]!;
        await World.PutAsync(Key, "newer");
        var url = World.PresignOld("GET", Key, [("response-content-disposition", "inline"), ("versionId", version)]);

        var merged = await World.SendAsync(url with { Target = url.Target.Replace("&versionId=", "%26versionId%3D") });

        (await World.SendAsync(url)).Text.ShouldBe("shared");
        (merged.Status, merged.Text.Contains("versionId")).ShouldBe((400, true), merged.Text);
    }

    [Theory]
    [InlineData("attachment; filename=Q&A.txt")]
    [InlineData("attachment; filename=terms&policy")]
    [InlineData("attachment; filename=a&versions.txt")]
    public async Task A_value_of_version_2_may_have_an_ampersand_that_is_not_ambiguous(string value)
    {
        await World.PutAsync(Key, "old");

        var answer = await World.SendAsync(World.PresignOld("GET", Key, [("response-content-disposition", value)]));

        answer["Content-Disposition"].ShouldBe(value);
    }

    [Fact]
    public async Task A_policy_sees_the_condition_of_a_url_and_no_claim_about_the_caller()
    {
        var policy = """
            {"Statement": [
              {"Effect": "Deny", "Principal": "*", "Action": "s3:PutObject", "Resource": "arn:aws:s3:::bucket/*",
               "Condition": {"Null": {"s3:if-none-match": "true"}}},
              {"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::bucket/*",
               "Condition": {"StringNotEquals": {"aws:Referer": "page"}}}]}
            """u8.ToArray();
        (await World.SendAsync("PUT", "/bucket", [("policy", "")], body: policy)).Status.ShouldBe(204);

        (await World.SendAsync(World.Presign("PUT", Key, []), Hello)).Status.ShouldBe(403);
        (await World.SendAsync(World.Presign("PUT", Key, [("If-None-Match", "*")]), Hello)).Status.ShouldBe(200);
        (await World.SendAsync(World.Presign("GET", Key, [("Referer", "page")]))).Status.ShouldBe(403);
        (await World.SendAsync(World.Presign("GET", Key, [], ("Referer", "page")))).Status.ShouldBe(200);
    }
}
