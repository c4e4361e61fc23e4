using System.Security.Cryptography;
using System.Text;
using Ambry.Tests.S3.Auth;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

public sealed class MultipartTests : UploadTest
{
    [Fact]
    public async Task An_upload_becomes_an_object_with_the_etag_of_its_parts()
    {
        var id = await CreateAsync();
        var one = await PartAsync(id, 1, First);
        var two = await PartAsync(id, 2, Last);
        var answer = await CompleteAsync(id, [(1, one["ETag"]!), (2, two["ETag"]!)]);
        answer.Status.ShouldBe(200, answer.ToString());
        var etag = $"\"{Convert.ToHexStringLower(MD5.HashData([.. MD5.HashData(First), .. MD5.HashData(Last)]))}-2\"";
        answer.Value("ETag").ShouldBe(etag);
        answer.Value("Location").ShouldBe($"http://{World.Address}/bucket/key");
        answer.Value("Key").ShouldBe("key");
        var head = await World.HeadAsync("/bucket/key");
        head["ETag"].ShouldBe(etag);
        head["Content-Length"].ShouldBe((PartSize + Last.Length).ToString());
        head["x-amz-meta-a"].ShouldBe("b");
        (await World.QueryAsync("/bucket", ("uploads", ""))).Values("Upload").ShouldBeEmpty();
    }

    [Fact]
    public async Task A_repeated_complete_must_name_the_same_parts()
    {
        var id = await CreateAsync();
        var etag = (await PartAsync(id, 1, Last))["ETag"]!;
        var other = (await PartAsync(id, 2, First))["ETag"]!;
        (await CompleteAsync(id, [(1, etag)])).Status.ShouldBe(200);
        (await CompleteAsync(id, [(1, other)])).Code.ShouldBe("NoSuchUpload");
        (await CompleteAsync(id, [(1, "nonsense")])).Code.ShouldBe("NoSuchUpload");
        (await CompleteAsync(id, [(2, etag)])).Code.ShouldBe("NoSuchUpload");
        (await CompleteAsync(id, [(1, etag), (2, other)])).Code.ShouldBe("NoSuchUpload");
        (await CompleteAsync(id, [(1, etag), (1, etag)])).Code.ShouldBe("InvalidPartOrder");
        (await CompleteAsync(id, [])).Code.ShouldBe("MalformedXML");
        (await CompleteAsync(id, [(1, etag)], ("If-None-Match", "*"))).Status.ShouldBe(200);
        (await CompleteAsync(id, [(1, etag)], ("x-amz-mp-object-size", "8"))).Code.ShouldBe("InvalidRequest");
        (await CompleteAsync(id, [(1, etag)], ("x-amz-checksum-crc64nvme", Crc64(First)))).Code.ShouldBe("BadDigest");
        var head = World.Signed(
            "POST", "/bucket/key", [("uploadId", id)], body: Last, payloadHash: RequestSigner.EmptyHash);
        (await RawClient.SendAsync(World.Address, head, Last)).Code.ShouldBe("XAmzContentSHA256Mismatch");
        (await CompleteAsync(id, [(1, etag.Trim('"').ToUpperInvariant())])).Status.ShouldBe(200);
    }

    [Theory]
    [InlineData(1, null)]
    [InlineData(2, "NoSuchUpload")]
    public async Task Of_two_completes_at_once_the_slower_must_name_the_same_parts(int number, string? code)
    {
        var id = await CreateAsync();
        string[] etags = [(await PartAsync(id, 1, Last))["ETag"]!, (await PartAsync(id, 2, First))["ETag"]!];
        World.Store.BeforeInstall = () =>
        {
            World.Store.BeforeInstall = null;
            return CompleteAsync(id, [(1, etags[0])]);
        };

        var slower = await CompleteAsync(id, [(number, etags[number - 1])]);

        slower.Code.ShouldBe(code);
        (await World.GetAsync("/bucket/key")).Text.ShouldBe("the end");
    }

    [Theory]
    [InlineData("the end", null)]
    [InlineData("another", "InvalidPart")]
    public async Task A_part_that_is_sent_again_meanwhile_counts_if_its_bytes_are_the_same(string again, string? code)
    {
        var id = await CreateAsync();
        var etag = (await PartAsync(id, 1, Last))["ETag"]!;
        World.Store.BeforeInstall = () =>
        {
            World.Store.BeforeInstall = null;
            return PartAsync(id, 1, Encoding.UTF8.GetBytes(again));
        };

        (await CompleteAsync(id, [(1, etag)])).Code.ShouldBe(code);

        (await World.GetAsync("/bucket/key")).Status.ShouldBe(code is null ? 200 : 404);
    }

    [Fact]
    public async Task A_part_that_is_sent_again_at_every_attempt_asks_for_a_retry()
    {
        var id = await CreateAsync();
        var etag = (await PartAsync(id, 1, Last))["ETag"]!;
        async Task ResendAsync()
        {
            World.Store.BeforeInstall = null;
            await PartAsync(id, 1, Last);
            World.Store.BeforeInstall = ResendAsync;
        }

        World.Store.BeforeInstall = ResendAsync;
        (await CompleteAsync(id, [(1, etag)])).Status.ShouldBe(503);
        World.Store.BeforeInstall = null;
        (await CompleteAsync(id, [(1, etag)])).Status.ShouldBe(200);
    }

    [Fact]
    public async Task A_part_is_read_by_its_number()
    {
        var id = await CreateAsync();
        var etags = new[] { (await PartAsync(id, 3, First))["ETag"]!, (await PartAsync(id, 7, Last))["ETag"]! };
        await CompleteAsync(id, [(3, etags[0]), (7, etags[1])]);
        var part = await World.QueryAsync("/bucket/key", ("partNumber", "2"));
        part.Status.ShouldBe(206);
        part.Text.ShouldBe("the end");
        part["x-amz-mp-parts-count"].ShouldBe("2");
        part["Content-Range"].ShouldBe($"bytes {PartSize}-{PartSize + 6}/{PartSize + 7}");
        var head = await World.SendAsync("HEAD", "/bucket/key", [("partNumber", "1")]);
        head.Status.ShouldBe(206);
        head["Content-Length"].ShouldBe(PartSize.ToString());
        var beyond = await World.SendAsync("HEAD", "/bucket/key", [("partNumber", "3")]);
        beyond.Status.ShouldBe(416);
    }

    [Fact]
    public async Task Parts_out_of_order_or_unknown_are_refused()
    {
        var id = await CreateAsync();
        var one = (await PartAsync(id, 1, First))["ETag"]!;
        var two = (await PartAsync(id, 2, Last))["ETag"]!;
        (await CompleteAsync(id, [(2, two), (1, one)])).Code.ShouldBe("InvalidPartOrder");
        (await CompleteAsync(id, [(1, one), (1, one)])).Code.ShouldBe("InvalidPartOrder");
        var unknown = await CompleteAsync(id, [(1, one), (3, two)]);
        unknown.Code.ShouldBe("InvalidPart");
        unknown.Value("PartNumber").ShouldBe("3");
        unknown.Value("UploadId").ShouldBe(id);
        (await CompleteAsync(id, [(1, two), (2, two)])).Code.ShouldBe("InvalidPart");
        (await CompleteAsync(id, [])).Code.ShouldBe("MalformedXML");
        (await CompleteAsync(id, [(1, one), (2, two)])).Status.ShouldBe(200);
    }

    [Fact]
    public async Task A_small_part_before_the_last_is_refused()
    {
        var id = await CreateAsync();
        var etag = (await PartAsync(id, 1, Last))["ETag"]!;
        await PartAsync(id, 2, Last);
        var answer = await CompleteAsync(id, [(1, etag), (2, etag)]);
        answer.Status.ShouldBe(400);
        answer.Code.ShouldBe("EntityTooSmall");
        answer.Value("ProposedSize").ShouldBe("7");
        answer.Value("MinSizeAllowed").ShouldBe(PartSize.ToString());
        answer.Value("PartNumber").ShouldBe("1");
    }

    [Theory]
    [InlineData("If-None-Match", "*", "PreconditionFailed")]
    [InlineData("If-Match", "\"x\"", "PreconditionFailed")]
    public async Task Conditions_guard_a_complete(string name, string value, string code)
    {
        var id = await CreateAsync();
        var etag = (await PartAsync(id, 1, Last))["ETag"]!;
        await World.PutAsync("/bucket/key", "there");
        (await CompleteAsync(id, [(1, etag)], (name, value))).Code.ShouldBe(code);
        (await World.GetAsync("/bucket/key")).Text.ShouldBe("there");
    }

    [Fact]
    public async Task Parts_are_listed_page_by_page()
    {
        var id = await CreateAsync();
        foreach (var number in new[] { 1, 2, 5 })
        {
            await PartAsync(id, number, Last);
        }

        var first = await World.QueryAsync("/bucket/key", ("uploadId", id), ("max-parts", "2"));
        first.Values("PartNumber").ShouldBe(["1", "2"]);
        first.Value("IsTruncated").ShouldBe("true");
        first.Value("NextPartNumberMarker").ShouldBe("2");
        first.Values("Size").ShouldBe(["7", "7"]);
        var rest = await World.QueryAsync("/bucket/key", ("uploadId", id), ("part-number-marker", "2"));
        rest.Values("PartNumber").ShouldBe(["5"]);
        rest.Value("IsTruncated").ShouldBe("false");
        rest.Value("UploadId").ShouldBe(id);
    }

    [Fact]
    public async Task Uploads_are_listed_and_aborted()
    {
        var id = await CreateAsync();
        var other = (await World.SendAsync("POST", "/bucket/dir/other", [("uploads", "")])).Value("UploadId")!;
        var all = await World.QueryAsync("/bucket", ("uploads", ""));
        all.Values("UploadId").ShouldBe([other, id]);
        all.Value("NextKeyMarker").ShouldBe("key");
        all.Values("Initiated")[0].ShouldBe("2026-11-23T12:00:00.000Z");
        var grouped = await World.QueryAsync("/bucket", ("uploads", ""), ("delimiter", "/"));
        grouped.Values("Prefix").ShouldBe(["", "dir/"]);
        var page = await World.QueryAsync("/bucket", ("uploads", ""), ("max-uploads", "1"));
        page.Value("NextKeyMarker").ShouldBe("dir/other");
        page.Value("NextUploadIdMarker").ShouldBe(other);
        (await World.SendAsync("DELETE", "/bucket/key", [("uploadId", id)])).Status.ShouldBe(204);
        (await World.SendAsync("DELETE", "/bucket/key", [("uploadId", id)])).Code.ShouldBe("NoSuchUpload");
        (await PartAsync(id, 1, Last)).Code.ShouldBe("NoSuchUpload");
        (await World.QueryAsync("/bucket/key", ("uploadId", id))).Code.ShouldBe("NoSuchUpload");
    }

    [Fact]
    public async Task A_part_is_copied_from_a_range_of_another_object()
    {
        await World.PutAsync("/bucket/source", "0123456789");
        var id = await CreateAsync();
        var part = await CopyPartAsync(
            id, ("x-amz-copy-source", "bucket/source"), ("x-amz-copy-source-range", "bytes=2-5"));
        part.Status.ShouldBe(200, part.ToString());
        part.Xml.Name.LocalName.ShouldBe("CopyPartResult");
        part.Value("ETag").ShouldBe($"\"{Convert.ToHexStringLower(MD5.HashData("2345"u8))}\"");
        (await CompleteAsync(id, [(1, part.Value("ETag")!)])).Status.ShouldBe(200);
        (await World.GetAsync("/bucket/key")).Text.ShouldBe("2345");
        World.Store.OpenReaders.ShouldBe(0);
    }

    [Theory]
    [InlineData("bytes=5-20", "InvalidArgument")]
    [InlineData("bytes=-3", "InvalidArgument")]
    [InlineData("5-6", "InvalidArgument")]
    public async Task A_copied_range_must_be_there(string range, string code)
    {
        await World.PutAsync("/bucket/source", "0123456789");
        var id = await CreateAsync();
        var part = await CopyPartAsync(id, ("x-amz-copy-source", "bucket/source"), ("x-amz-copy-source-range", range));
        part.Code.ShouldBe(code);
    }
}
