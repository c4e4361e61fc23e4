using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>
/// A value in another letter case has its meaning or is refused; it is never dropped. Values that a policy can test are
/// refused, so that another spelling does not pass a Deny.
/// </summary>
public sealed class EnumeratedValueTests : LockedBucketTest
{
    private const string Key = "/bucket/key";

    private static readonly (string, string) Copy = ("x-amz-copy-source", "bucket/key");

    [Fact]
    public async Task Names_in_another_case_are_refused()
    {
        await PutAsync(Key);
        (string Code, Answer Answer)[] cases =
        [
            ("InvalidStorageClass", await World.PutAsync(Key, "", ("x-amz-storage-class", "standard_ia"))),
            ("InvalidArgument", await World.PutAsync(Key, "", ("x-amz-acl", "Private"))),
            ("InvalidArgument", await World.PutAsync(Key, "", ("x-amz-server-side-encryption", "aes256"))),
            ("InvalidArgument", await World.PutAsync(Key, "", Lock("governance"))),
            ("InvalidArgument", await World.PutAsync(Key, "", ("x-amz-object-lock-legal-hold", "on"))),
            ("InvalidArgument", await World.PutAsync("/bucket/b", "", Copy, ("x-amz-metadata-directive", "replace"))),
            ("InvalidArgument", await World.PutAsync("/bucket/b", "", Copy, ("x-amz-tagging-directive", "replace"))),
            ("InvalidArgument", await World.PutAsync("/other", "", ("x-amz-object-ownership", "objectwriter"))),
            ("InvalidArgument", await World.QueryAsync("/bucket", ("encoding-type", "URL"))),
            ("InvalidArgument", await World.QueryAsync(Key, ("versionId", "NULL"))),
            ("InvalidArgument",
                await World.SendAsync("GET", Key, [("attributes", "")], [("x-amz-object-attributes", "etag")])),
            ("MalformedXML", await World.SetVersioningAsync("enabled")),
            ("MalformedXML",
                await World.PutDocumentAsync(Key, "legal-hold", "<LegalHold><Status>on</Status></LegalHold>")),
        ];

        cases.Select(one => one.Answer.Code).ShouldBe(cases.Select(one => one.Code));
    }

    [Fact]
    public async Task Checksum_names_units_and_truth_values_count_in_any_case()
    {
        var version = await PutAsync(Key, Lock("GOVERNANCE"));
        var upload = await World.SendAsync(
            "POST",
            Key,
            [("uploads", "")],
            [("x-amz-checksum-algorithm", "crc32"), ("x-amz-checksum-type", "full_object")]);

        (upload["x-amz-checksum-algorithm"], upload["x-amz-checksum-type"]).ShouldBe(("CRC32", "FULL_OBJECT"));
        (await World.GetAsync(Key, ("x-amz-checksum-mode", "enabled")))["x-amz-checksum-type"].ShouldNotBeNull();
        (await World.GetAsync(Key, ("Range", "BYTES=0-0"))).Status.ShouldBe(206);
        (await World.QueryAsync("/bucket", ("list-type", "2"), ("fetch-owner", "TRUE"))).Value("ID").ShouldNotBeNull();
        (await World.SendAsync("DELETE", Key, [("versionId", version)], [(Bypass.Item1, "TRUE")])).Status.ShouldBe(204);
        await World.SendAsync("PUT", "/other", headers: [("x-amz-bucket-object-lock-enabled", "TRUE")]);
        (await World.QueryAsync("/other", ("object-lock", ""))).Status.ShouldBe(200);
    }
}
