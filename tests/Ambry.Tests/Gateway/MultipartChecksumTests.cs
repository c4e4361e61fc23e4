using System.Security.Cryptography;
using Ambry.S3.Checksums;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

public sealed class MultipartChecksumTests : UploadTest
{
    [Fact]
    public async Task A_full_object_checksum_is_combined_and_compared()
    {
        var id = await CreateAsync(("x-amz-checksum-algorithm", "CRC64NVME"));
        var one = await PartAsync(id, 1, First, ("x-amz-checksum-crc64nvme", Crc64(First)));
        one["x-amz-checksum-crc64nvme"].ShouldBe(Crc64(First));
        var two = await PartAsync(id, 2, Last, ("x-amz-checksum-crc64nvme", Crc64(Last)));
        (int, string)[] parts = [(1, one["ETag"]!), (2, two["ETag"]!)];
        (await CompleteAsync(id, parts, ("x-amz-checksum-crc64nvme", Crc64(Last)))).Code.ShouldBe("BadDigest");
        var whole = Crc64([.. First, .. Last]);
        var answer = await CompleteAsync(id, parts, ("x-amz-checksum-crc64nvme", whole));
        answer.Status.ShouldBe(200, answer.ToString());
        answer.Value("ChecksumCRC64NVME").ShouldBe(whole);
        answer.Value("ChecksumType").ShouldBe("FULL_OBJECT");
    }

    [Fact]
    public async Task A_composite_checksum_counts_its_parts()
    {
        var id = await CreateAsync(("x-amz-checksum-algorithm", "SHA256"));
        var sha = Convert.ToBase64String(SHA256.HashData(Last));
        var part = await PartAsync(id, 1, Last, ("x-amz-checksum-sha256", sha));
        (await CompleteAsync(id, [(1, part["ETag"]!)])).Code.ShouldBe("InvalidRequest");
        var answer = await CompleteWithAsync(id, [(1, part["ETag"]!, $"<ChecksumSHA256>{sha}</ChecksumSHA256>")]);
        answer.Value("ChecksumSHA256").ShouldBe(Convert.ToBase64String(SHA256.HashData(SHA256.HashData(Last))) + "-1");
        answer.Value("ChecksumType").ShouldBe("COMPOSITE");
        var head = await World.HeadAsync("/bucket/key", ("x-amz-checksum-mode", "ENABLED"));
        head["x-amz-checksum-type"].ShouldBe("COMPOSITE");
        head["x-amz-checksum-sha256"]!.ShouldEndWith("-1");
    }

    [Fact]
    public async Task An_algorithm_named_at_create_binds_every_part()
    {
        var id = await CreateAsync(("x-amz-checksum-algorithm", "CRC32"));
        (await PartAsync(id, 1, Last)).Code.ShouldBe("InvalidRequest");
        var other = await PartAsync(id, 1, Last, ("x-amz-checksum-sha256", Sha256(Last)));
        other.Code.ShouldBe("InvalidRequest");
    }

    [Fact]
    public async Task A_part_may_bring_a_checksum_that_create_did_not_name()
    {
        var id = await CreateAsync();
        var part = await PartAsync(id, 1, Last, ("x-amz-checksum-sha256", Sha256(Last)));
        part.Status.ShouldBe(200);
        (await CompleteAsync(id, [(1, part["ETag"]!)])).Status.ShouldBe(200);
    }

    [Theory]
    [InlineData("CRC64NVME", "COMPOSITE")]
    [InlineData("SHA1", "FULL_OBJECT")]
    [InlineData("MD4", "COMPOSITE")]
    [InlineData("CRC32", "HALF")]
    public async Task An_impossible_checksum_is_refused_at_create(string algorithm, string type)
    {
        var answer = await World.SendAsync(
            "POST",
            "/bucket/key",
            [("uploads", "")],
            [("x-amz-checksum-algorithm", algorithm), ("x-amz-checksum-type", type)]);
        answer.Code.ShouldBe("InvalidRequest");
    }

    [Fact]
    public async Task An_upload_without_an_algorithm_gets_the_default_one()
    {
        var id = await CreateAsync();
        var one = await PartAsync(id, 1, First);
        one["x-amz-checksum-crc64nvme"].ShouldBeNull();
        var two = await PartAsync(id, 2, Last, ("x-amz-checksum-sha1", Of(ChecksumAlgorithm.Sha1, Last)));
        two["x-amz-checksum-sha1"].ShouldBe(Of(ChecksumAlgorithm.Sha1, Last));
        var answer = await CompleteAsync(id, [(1, one["ETag"]!), (2, two["ETag"]!)]);
        answer.Value("ChecksumCRC64NVME").ShouldBe(Crc64([.. First, .. Last]));
        answer.Value("ChecksumType").ShouldBe("FULL_OBJECT");
    }

    [Fact]
    public async Task A_whole_object_s_checksum_needs_none_of_the_parts()
    {
        var id = await CreateAsync(("x-amz-checksum-algorithm", "CRC32C"), ("x-amz-checksum-type", "FULL_OBJECT"));
        var part = await PartAsync(id, 1, Last);
        part["x-amz-checksum-crc32c"].ShouldBe(Of(ChecksumAlgorithm.Crc32C, Last));
        var answer = await CompleteAsync(id, [(1, part["ETag"]!)]);
        answer.Value("ChecksumCRC32C").ShouldBe(Of(ChecksumAlgorithm.Crc32C, Last));
    }

    [Fact]
    public async Task Parts_of_a_composite_are_numbered_without_a_gap()
    {
        var id = await CreateAsync(("x-amz-checksum-algorithm", "XXHASH3"));
        var value = Of(ChecksumAlgorithm.XxHash3, Last);
        var part = await PartAsync(id, 2, Last, ("x-amz-checksum-xxhash3", value));
        var element = $"<ChecksumXXHASH3>{value}</ChecksumXXHASH3>";
        (await CompleteWithAsync(id, [(2, part["ETag"]!, element)])).Code.ShouldBe("InvalidPartOrder");
    }

    [Theory]
    [InlineData("x-amz-checksum-crc32", "AAAAAA==")]
    [InlineData("x-amz-checksum-crc32", "AAAAAA==-1")]
    [InlineData("x-amz-checksum-crc32c", "AAAAAA==")]
    [InlineData("x-amz-checksum-sha1", "qvTGHdzF6KLavt4PO0gs2a6pQ00=")]
    public async Task Complete_ignores_a_checksum_that_create_did_not_ask_for(string header, string value)
    {
        var id = await CreateAsync();
        var part = await PartAsync(id, 1, Last, ("x-amz-checksum-crc32", Of(ChecksumAlgorithm.Crc32, Last)));
        for (var attempt = 0; attempt < 2; attempt++)
        {
            var answer = await CompleteAsync(id, [(1, part["ETag"]!)], (header, value));
            answer.Value("ChecksumCRC64NVME").ShouldBe(Crc64(Last), answer.ToString());
        }
    }

    [Fact]
    public async Task Complete_keeps_such_a_checksum_if_the_parts_confirm_it()
    {
        var id = await CreateAsync();
        var crc = Of(ChecksumAlgorithm.Crc32, Last);
        var part = await PartAsync(id, 1, Last, ("x-amz-checksum-crc32", crc));
        var answer = await CompleteAsync(id, [(1, part["ETag"]!)], ("x-amz-checksum-crc32", crc));
        answer.Value("ChecksumCRC32").ShouldBe(crc);
    }

    [Theory]
    [InlineData(1, "00000000000000000000000000000000", "")]
    [InlineData(2, null, "")]
    [InlineData(1, "nonsense", "")]
    [InlineData(1, null, "<ChecksumCRC32>AAAAAA==</ChecksumCRC32>")]
    public async Task An_invalid_part_is_named(int number, string? tag, string checksum)
    {
        var id = await CreateAsync();
        var part = await PartAsync(id, 1, Last);
        tag ??= part["ETag"]!.Trim('"');
        var answer = await CompleteWithAsync(id, [(number, tag, checksum)]);
        (answer.Code, answer.Value("UploadId"), answer.Value("PartNumber"), answer.Value("ETag"))
            .ShouldBe(("InvalidPart", id, $"{number}", tag));
    }
}
