using System.Security.Cryptography;
using System.Text;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway.Encryption;

/// <summary>A checksum confirms a guess of the plaintext, so only a caller with the customer's key gets one.</summary>
public sealed class CustomerKeyChecksumTests : EncryptionTest
{
    private static readonly string Right = Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(Secret)));
    private static readonly string Wrong = Convert.ToBase64String(new byte[32]);

    private string _id = "";
    private string _etag = "";

    [Fact]
    public async Task An_upload_with_an_algorithm_needs_the_key()
    {
        await UploadAsync(("x-amz-checksum-algorithm", "SHA256"));

        (await ListAsync("plain")).Code.ShouldBe("InvalidRequest");
        (await CompleteAsync(Right, [])).Code.ShouldBe("InvalidRequest");
        (await CompleteAsync(Wrong, [])).Code.ShouldBe("InvalidRequest");

        (await ListAsync("c1")).Value("ChecksumSHA256").ShouldBe(Right);
        (await CompleteAsync(Right, Reading("c1"))).Value("ChecksumSHA256").ShouldNotBeNull();
        (await CompleteAsync(Right, [])).Text.ShouldNotContain("Checksum");
    }

    [Fact]
    public async Task Without_an_algorithm_and_the_key_no_checksum_is_shown_or_compared()
    {
        await UploadAsync();
        (string, string)[] guess = [("x-amz-checksum-crc64nvme", "AAAAAAAAAAA=")];

        (await OkAsync(ListAsync("plain"))).Text.ShouldNotContain("Checksum");
        (await CompleteAsync(Wrong, Reading("c1"))).Code.ShouldBe("InvalidPart");
        (await CompleteAsync(Right, [.. guess, .. Reading("c1")])).Code.ShouldBe("BadDigest");
        (await OkAsync(CompleteAsync(Wrong, guess))).Text.ShouldNotContain("Checksum");
        (await OkAsync(CompleteAsync(Wrong, guess))).Text.ShouldNotContain("Checksum");

        await ShouldReadAsync("parts", "c1");
        (await CompleteAsync(Right, Reading("c1"))).Value("ChecksumCRC64NVME").ShouldNotBeNull();
    }

    private async Task UploadAsync(params (string, string)[] headers)
    {
        var created = await World.SendAsync("POST", "/bucket/parts", [("uploads", "")], [.. Writing("c1"), .. headers]);
        _id = created.Value("UploadId")!;
        var part = await OkAsync(World.SendAsync(
            "PUT",
            "/bucket/parts",
            [("partNumber", "1"), ("uploadId", _id)],
            [.. Reading("c1"), ("x-amz-checksum-sha256", Right)],
            Encoding.UTF8.GetBytes(Secret)));
        _etag = part["ETag"]!;
    }

    private Task<Answer> ListAsync(string kind) =>
        World.SendAsync("GET", "/bucket/parts", [("uploadId", _id)], Reading(kind));

    private Task<Answer> CompleteAsync(string checksum, (string, string)[] headers) => World.SendAsync(
        "POST",
        "/bucket/parts",
        [("uploadId", _id)],
        headers,
        Encoding.UTF8.GetBytes(
            $"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{_etag}</ETag>"
            + $"<ChecksumSHA256>{checksum}</ChecksumSHA256></Part></CompleteMultipartUpload>"));
}
