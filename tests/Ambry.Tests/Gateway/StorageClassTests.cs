using System.Text;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

public sealed class StorageClassTests : GatewayTest
{
    private const string Header = "x-amz-storage-class";

    [Fact]
    public async Task A_class_is_kept_and_shown_everywhere()
    {
        await World.PutAsync("/bucket/a", "x");
        (await World.PutAsync("/bucket/b", "x", (Header, "STANDARD_IA"))).Status.ShouldBe(200);

        (await World.HeadAsync("/bucket/a"))[Header].ShouldBeNull("AWS does not name the usual one");
        (await World.GetAsync("/bucket/b"))[Header].ShouldBe("STANDARD_IA");
        string[] classes = ["STANDARD", "STANDARD_IA"];
        (await World.QueryAsync("/bucket")).Values("StorageClass").ShouldBe(classes);
        (await World.QueryAsync("/bucket", ("list-type", "2"))).Values("StorageClass").ShouldBe(classes);
        (await World.QueryAsync("/bucket", ("versions", ""))).Values("StorageClass").ShouldBe(classes);
        var attributes = await World.SendAsync(
            "GET", "/bucket/b", [("attributes", "")], [("x-amz-object-attributes", "StorageClass")]);
        attributes.Value("StorageClass").ShouldBe("STANDARD_IA");
    }

    [Fact]
    public async Task An_upload_has_the_class_of_its_object()
    {
        (string, string)[] uploads = [("uploads", "")];
        var id = (await World.SendAsync("POST", "/bucket/a", uploads, [(Header, "GLACIER_IR")])).Value("UploadId")!;
        var part = await World.SendAsync("PUT", "/bucket/a", [("uploadId", id), ("partNumber", "1")], body: [1]);
        (await World.QueryAsync("/bucket", uploads)).Value("StorageClass").ShouldBe("GLACIER_IR");
        (await World.QueryAsync("/bucket/a", ("uploadId", id))).Value("StorageClass").ShouldBe("GLACIER_IR");

        var complete = $"<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>{part["ETag"]}</ETag></Part>"
            + "</CompleteMultipartUpload>";
        await World.SendAsync("POST", "/bucket/a", [("uploadId", id)], body: Encoding.UTF8.GetBytes(complete));

        (await World.HeadAsync("/bucket/a"))[Header].ShouldBe("GLACIER_IR");
    }

    [Fact]
    public async Task A_copy_has_the_class_that_is_asked_for_and_not_its_source_s()
    {
        await World.PutAsync("/bucket/a", "x", (Header, "ONEZONE_IA"), ("x-amz-meta-a", "b"));
        (await CopyAsync("/bucket/b")).Status.ShouldBe(200);
        (await World.HeadAsync("/bucket/b"))[Header].ShouldBeNull();

        // The class alone makes it another object, so one may be copied onto itself.
        (await CopyAsync("/bucket/a")).Code.ShouldBe("InvalidRequest");
        (await CopyAsync("/bucket/a", (Header, "INTELLIGENT_TIERING"))).Status.ShouldBe(200);
        var changed = await World.GetAsync("/bucket/a");
        (changed.Text, changed[Header], changed["x-amz-meta-a"]).ShouldBe(("x", "INTELLIGENT_TIERING", "b"));
    }

    [Theory]
    [InlineData("GLACIER")]
    [InlineData("DEEP_ARCHIVE")]
    [InlineData("standard_ia")]
    public async Task What_needs_a_restore_or_is_unknown_is_refused(string name)
    {
        var answer = await World.PutAsync("/bucket/a", "x", (Header, name));
        (answer.Code, answer.Value("StorageClassRequested")).ShouldBe(("InvalidStorageClass", name));
    }

    private Task<Answer> CopyAsync(string path, params (string, string)[] headers) =>
        World.SendAsync("PUT", path, headers: [("x-amz-copy-source", "/bucket/a"), .. headers]);
}
