using System.Text;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

/// <summary>Every read and sub-resource on a delete marker, an empty object and a null version.</summary>
public sealed class ObjectStateTests : LockedBucketTest
{
    private const string Key = "/bucket/key";
    private const string VersionId = "x-amz-version-id";

    [Theory]
    [InlineData("GET", "", 404)]
    [InlineData("HEAD", "", 404)]
    [InlineData("GET", "attributes", 404)]
    [InlineData("GET", "acl", 404)]
    [InlineData("PUT", "acl", 405)]
    [InlineData("GET", "tagging", 405)]
    [InlineData("PUT", "tagging", 405)]
    [InlineData("DELETE", "tagging", 405)]
    [InlineData("GET", "retention", 405)]
    [InlineData("PUT", "retention", 405)]
    [InlineData("GET", "legal-hold", 405)]
    [InlineData("PUT", "legal-hold", 405)]
    public async Task A_delete_marker_is_named_in_the_refusal(string method, string selector, int asNewest)
    {
        await PutAsync(Key);
        var marker = (await World.SendAsync("DELETE", Key))[VersionId]!;

        var newest = await AskAsync(method, Key, selector);
        var named = await AskAsync(method, Key, selector, ("versionId", marker));

        (newest.Status, newest["x-amz-delete-marker"], newest[VersionId]).ShouldBe((asNewest, "true", marker));
        (named.Status, named["x-amz-delete-marker"], named[VersionId]).ShouldBe((405, "true", marker));
    }

    [Theory]
    [InlineData("bytes=-100", 200)]
    [InlineData("bytes=-1", 200)]
    [InlineData("bytes=-0", 416)]
    [InlineData("bytes=0-", 416)]
    [InlineData("bytes=0-0", 416)]
    public async Task An_empty_object_has_a_tail_and_no_first_byte(string range, int status)
    {
        await World.PutAsync(Key, "");

        var (got, head) = (await World.GetAsync(Key, ("Range", range)), await World.HeadAsync(Key, ("Range", range)));

        (got.Status, head.Status).ShouldBe((status, status));
        got["Content-Range"].ShouldBe(status == 200 ? null : "bytes */0");
        got.Body.Length.ShouldBe(status == 200 ? 0 : got.Text.Length);
    }

    [Fact]
    public async Task An_empty_null_version_answers_every_request_with_its_id()
    {
        await SuspendAsync();
        await World.PutAsync("/paused/key", "");

        foreach (var (method, selector) in ((string, string)[])
            [
                ("GET", ""), ("HEAD", ""), ("GET", "attributes"), ("GET", "acl"), ("PUT", "acl"), ("GET", "tagging"),
                ("PUT", "tagging"), ("DELETE", "tagging"),
            ])
        {
            foreach (var query in ((string, string)[][])[[], [("versionId", "null")]])
            {
                var answer = await AskAsync(method, "/paused/key", selector, query);
                (answer.Status, answer[VersionId]).ShouldBe((method == "DELETE" ? 204 : 200, "null"), selector);
            }
        }

        (await World.QueryAsync("/paused/key", ("partNumber", "1"))).Status.ShouldBe(200);
        (await World.QueryAsync("/paused/key", ("partNumber", "2"))).Status.ShouldBe(416);
    }

    [Fact]
    public async Task A_copy_names_a_null_version_only_in_a_bucket_that_had_versioning()
    {
        await SuspendAsync();
        await World.CreateBucketAsync("plain");
        (await World.PutAsync("/paused/key", ""))[VersionId].ShouldBeNull();

        var copy = await World.SendAsync("PUT", "/paused/copy", headers: [("x-amz-copy-source", "paused/key")]);
        var plain = await World.SendAsync("PUT", "/plain/copy", headers: [("x-amz-copy-source", "paused/key")]);

        (copy[VersionId], copy["x-amz-copy-source-version-id"]).ShouldBe(("null", "null"));
        (plain.Status, plain[VersionId]).ShouldBe((200, null));
    }

    private async Task SuspendAsync()
    {
        await World.CreateBucketAsync("paused");
        await World.SetVersioningAsync("Suspended", "paused");
    }

    private Task<Answer> AskAsync(string method, string path, string selector, params (string, string)[] query)
    {
        var document = method != "PUT" ? null : selector switch
        {
            "tagging" => TagDocuments.Write(("a", "b")),
            "retention" => "<Retention/>",
            "legal-hold" => "<LegalHold><Status>ON</Status></LegalHold>",
            _ => null,
        };
        return World.SendAsync(
            method,
            path,
            selector.Length == 0 ? query : [(selector, ""), .. query],
            [selector == "acl" ? ("x-amz-acl", "private") : ("x-amz-object-attributes", "ObjectSize")],
            document is null ? null : Encoding.UTF8.GetBytes(document));
    }
}
