using System.Security.Cryptography;
using System.Text;
using Ambry.Objects;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Gateway;

public sealed class LeadingSlashTests : GatewayTest
{
    [Theory]
    [InlineData("/a/b", "a/b")]
    [InlineData("///a//b//", "a/b/")]
    [InlineData("/a/../b", "a/../b")]
    [InlineData("a//b", "a//b")]
    [InlineData("//", "//")]
    public async Task A_name_means_the_key_that_minio_stores(string name, string key)
    {
        await DropAsync();
        await World.PutAsync($"/bucket/{name}", "one");

        (await World.GetAsync("/bucket")).Value("Key").ShouldBe(key);
        (await World.GetAsync($"/bucket/{name}")).Text.ShouldBe("one");
        await World.SendAsync("DELETE", $"/bucket/{name}");
        (await World.GetAsync($"/bucket/{key}")).Status.ShouldBe(404);
    }

    [Fact]
    public async Task A_stored_name_keeps_its_versions_behind_a_marker()
    {
        await World.SetVersioningAsync("Enabled");
        await World.PutAsync("/bucket//a", "long");
        var version = (await World.QueryAsync("/bucket", ("versions", ""))).Value("VersionId")!;
        await World.PutAsync("/bucket/a", "short");
        await DropAsync();

        (await World.GetAsync("/bucket//a")).Text.ShouldBe("long");
        await World.SendAsync("DELETE", "/bucket//a");
        (await World.GetAsync("/bucket//a")).Status.ShouldBe(404);
        (await World.QueryAsync("/bucket//a", ("versionId", version))).Text.ShouldBe("long");
        (await World.GetAsync("/bucket/a")).Text.ShouldBe("short");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Deleting_stored_names_spares_the_short_keys(bool isForced)
    {
        await World.PutAsync("/bucket//a/b", "long");
        await World.PutAsync("/bucket/a/b", "short");
        await DropAsync();

        await (isForced
            ? World.SendAsync("DELETE", "/bucket//a", headers: [("x-minio-force-delete", "true")])
            : DeleteAsync(Enumerable.Repeat("/a/b", 40)));

        (await World.GetAsync("/bucket//a/b")).Text.ShouldBe("short");
    }

    [Fact]
    public async Task An_earlier_upload_stays_reachable_and_later_ones_are_listed_by_their_name()
    {
        async Task<string> BeginAsync(string path) =>
            (await World.SendAsync("POST", path, [("uploads", "")])).Value("UploadId")!;
        var earlier = await BeginAsync("/bucket//a");
        await DropAsync();
        (await World.SendAsync("DELETE", "/bucket//a", [("uploadId", earlier)])).Status.ShouldBe(204);
        string[] later = [await BeginAsync("/bucket//a"), await BeginAsync("/bucket/a")];
        await BeginAsync("/bucket/ab");

        (string, string)[] query = [("uploads", ""), ("prefix", "/a")];
        var first = (await World.QueryAsync("/bucket", [.. query, ("max-uploads", "1")])).Value("UploadId")!;
        var rest = await World.QueryAsync("/bucket", [.. query, ("key-marker", "/a"), ("upload-id-marker", first)]);

        later.ShouldBe([first, rest.Value("NextUploadIdMarker")!], ignoreOrder: true);
        rest.Value("Key").ShouldBe("/a");
    }

    [Fact]
    public async Task A_source_follows_the_setting_of_its_own_bucket()
    {
        await DropAsync();
        await World.CreateBucketAsync("other");
        await World.PutAsync("/bucket/a +%", "one");
        await World.PutAsync("/other/a", "two");

        (await CopyAsync("/other//b", "bucket/%2Fa%20%2B%25?versionId=null")).ShouldBe(200);
        (await World.GetAsync("/other/b")).Status.ShouldBe(404);
        (await CopyAsync("/bucket/b", "other//a")).ShouldBe(404);
        await RenameAsync("/bucket//a%20%2B%25");
        (await World.GetAsync("/bucket/renamed")).Text.ShouldBe("one");
    }

    [Fact]
    public async Task Policies_judge_the_key_that_is_served()
    {
        await World.PutAsync("/bucket/secret/a", "secret");
        await World.PutAsync("/bucket/open/a", "open");
        await World.PutAsync("/bucket//open/b", "never public");
        await DropAsync();
        await SendAsync("PUT", "policy", """
            {"Version": "2012-10-17", "Statement": [
              {"Effect": "Allow", "Principal": "*", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::bucket/open/*"},
              {"Effect": "Deny", "Principal": "*", "Action": "s3:*", "Resource": "arn:aws:s3:::bucket/secret/*"},
              {"Effect": "Deny", "Principal": "*", "Action": "s3:PutObject", "Resource": "arn:aws:s3:::bucket/*",
               "Condition": {"StringLike": {"s3:x-amz-copy-source": "bucket/open/*"}}}]}
            """);

        (await World.GetAsync("/bucket//secret/a")).Status.ShouldBe(403);
        (await CopyAsync("/bucket/b", "bucket//secret/a")).ShouldBe(403);
        (await CopyAsync("/bucket/b", "bucket//open/a")).ShouldBe(403);
        (await RenameAsync("/bucket//secret/a")).Status.ShouldBe(403);
        (await DeleteAsync(["/secret/a"])).Value("Code").ShouldBe("AccessDenied");
        await SendAsync(
            "PUT",
            "website",
            "<WebsiteConfiguration><IndexDocument><Suffix>a</Suffix></IndexDocument></WebsiteConfiguration>");
        (await VisitAsync("/bucket//open/b")).Status.ShouldBe(403);
        World.WebsiteDomains = [];
        (await VisitAsync("//open/")).Text.ShouldBe("open");
    }

    private async Task DropAsync() => await World.Store.Objects.SetBucketSettingAsync(
        "bucket", BucketSettingNames.DropSlashes, "1"u8.ToArray(), default);

    private async Task<int> CopyAsync(string path, string source) =>
        (await World.PutAsync(path, "", ("x-amz-copy-source", source))).Status;

    private Task<Answer> RenameAsync(string source) =>
        World.SendAsync("PUT", "/bucket//renamed", [("renameObject", "")], [("x-amz-rename-source", source)]);

    private Task<Answer> DeleteAsync(IEnumerable<string> keys) => SendAsync(
        "POST",
        "delete",
        $"<Delete>{string.Concat(keys.Select(key => $"<Object><Key>{key}</Key></Object>"))}</Delete>");

    private Task<Answer> SendAsync(string method, string selector, string document)
    {
        var body = Encoding.UTF8.GetBytes(document);
        var digest = ("x-amz-checksum-sha256", Convert.ToBase64String(SHA256.HashData(body)));
        return World.SendAsync(method, "/bucket", [(selector, "")], [digest], body);
    }

    private Task<Answer> VisitAsync(string path) => RawClient.SendAsync(
        World.Address, Encoding.ASCII.GetBytes($"GET {path} HTTP/1.1\r\nHost: bucket\r\n\r\n"), null);
}
