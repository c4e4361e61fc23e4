using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

public sealed class UploadAnswerTests : UploadTest
{
    [Fact]
    public async Task The_last_page_has_next_markers_too()
    {
        var empty = await ListAsync();
        (empty.Value("NextKeyMarker"), empty.Value("NextUploadIdMarker")).ShouldBe(("", ""));

        var id = await CreateAsync();
        await World.SendAsync("POST", "/bucket/later/key", [("uploads", "")]);
        var page = await ListAsync(("delimiter", "/"));
        (page.Value("NextKeyMarker"), page.Value("NextUploadIdMarker")).ShouldBe(("key", id));
        page.Value("IsTruncated").ShouldBe("false");
    }

    [Theory]
    [InlineData("key", "made-up")]
    [InlineData("another", null)]
    public async Task A_marker_that_is_no_upload_of_its_key_is_refused(string key, string? marker)
    {
        var id = await CreateAsync();

        var answer = await ListAsync(("key-marker", key), ("upload-id-marker", marker ?? id));

        (answer.Code, answer.Value("ArgumentName")).ShouldBe(("InvalidArgument", "upload-id-marker"));
        (await ListAsync(("upload-id-marker", marker ?? id))).Status.ShouldBe(200);
    }

    [Fact]
    public async Task A_listing_goes_on_behind_an_upload_that_was_aborted()
    {
        var first = await CreateAsync();
        World.Time.Advance(TimeSpan.FromSeconds(1));
        var second = await CreateAsync();
        await World.SendAsync("DELETE", "/bucket/key", [("uploadId", first)]);

        (await ListAsync(("key-marker", "key"), ("upload-id-marker", first))).Values("UploadId").ShouldBe([second]);
    }

    [Fact]
    public async Task Parts_show_no_checksum_unless_the_upload_has_an_algorithm()
    {
        var id = await CreateAsync();
        await PartAsync(id, 1, Last);
        await PartAsync(id, 2, Last, ("x-amz-checksum-sha256", Sha256(Last)));

        var listed = await World.QueryAsync("/bucket/key", ("uploadId", id));

        listed.Values("PartNumber").ShouldBe(["1", "2"]);
        listed.Text.ShouldNotContain("Checksum");
    }

    [Fact]
    public async Task A_complete_without_a_body_names_what_is_missing()
    {
        (await World.SendAsync("POST", "/bucket/key", [("uploadId", await CreateAsync())])).Code
            .ShouldBe("InvalidRequest");
        (await World.SendAsync("POST", "/bucket/key", [("uploadId", "made-up")])).Code.ShouldBe("NoSuchUpload");
    }

    private Task<Answer> ListAsync(params (string, string)[] query) =>
        World.QueryAsync("/bucket", [("uploads", ""), .. query]);
}
