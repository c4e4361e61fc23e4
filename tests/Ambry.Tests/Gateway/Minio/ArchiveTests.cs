using System.IO.Compression;
using Shouldly;
using Xunit;
using static Ambry.Tests.Access.PolicyTexts;

namespace Ambry.Tests.Gateway.Minio;

public sealed class ArchiveTests : ExtensionTest
{
    private const string Extract = "|x-minio-extract: true";
    private const string List = "GET /bucket?list-type=2&prefix=a.zip/";

    private static readonly (string, string) Unpack = ("x-amz-meta-snowball-auto-extract", "true");
    private static readonly (string, string) Sdk = ("user-agent", "MinIO (linux; amd64) minio-go/v7.0.90");
    private static readonly (string, string) Encrypt = ("x-amz-server-side-encryption", "AES256");

    [Fact]
    public async Task A_zip_is_a_folder_for_those_who_may_read_it()
    {
        await PutAsync(Owner, "a.zip", SampleArchives.Zip("z", "d/b", "a", "d/c"), Encrypt);
        var first = await SendAsync(Owner, $"{List}&delimiter=/&max-keys=2{Extract}");
        (first.Value("Key"), first.Value("CommonPrefixes")).ShouldBe(("a.zip/a", "a.zip/d/"));
        string next = $"{List}&delimiter=/&continuation-token={first.Value("NextContinuationToken")}{Extract}";
        (await SendAsync(Owner, next)).Value("KeyCount").ShouldBe("1");
        (await SendAsync(Owner, "GET /bucket/a.zip/d/b" + Extract)).Body.ShouldBe(SampleArchives.ContentOf("d/b"));
        await ExpectAsync("404 NoSuchKey", Owner, "GET /bucket/a.zip/d" + Extract);
        Attach(Ann, Allow("ListBucket GetObject", "bucket bucket/a.zip/*"));
        await ExpectAsync(Denied, Ann, "GET /bucket/a.zip/a" + Extract);
        await ExpectAsync(Denied, Ann, List + Extract);
    }

    [Fact]
    public async Task The_files_of_a_tar_become_objects()
    {
        (await UnpackAsync(Owner, "a.tar", SampleArchives.Tar("./a", "d//b"), Encrypt)).ShouldBe("200");
        (await ListKeysAsync()).ShouldBe("a d/b x");
        var file = await SendAsync(Owner, "GET /bucket/a");
        file.Body.ShouldBe(SampleArchives.ContentOf("./a"));
        (file[Encrypt.Item1], file[Unpack.Item1]).ShouldBe(("AES256", null));
    }

    [Fact]
    public async Task A_client_of_AWS_stores_the_archive_itself()
    {
        (await PutAsync(Owner, "a.tar", SampleArchives.Tar("a"), Unpack)).ShouldBe("200");
        (await ListKeysAsync()).ShouldBe("a.tar x");
    }

    [Fact]
    public async Task A_tar_that_is_damaged_or_not_allowed_leaves_nothing()
    {
        byte[] tar = SampleArchives.Tar("a", "b");
        Attach(Ann, Allow("PutObject", "bucket/a*"));
        (await UnpackAsync(Ann, "a.tar", tar)).ShouldBe(Denied);
        (await UnpackAsync(Owner, "a.tar", tar[..^1530])).ShouldBe("400 InvalidRequest");
        (await UnpackAsync(Owner, "a.tar", SampleArchives.Tar("a", "../b"))).ShouldBe("400 InvalidRequest");
        (await UnpackAsync(Owner, "a.tar", tar, ("x-amz-checksum-crc32", "AAAAAA=="))).ShouldBe("400 BadDigest");
        (await ListKeysAsync()).ShouldBe("x");
        (await UnpackAsync(Ann, "a.t", tar, ("x-amz-meta-minio-snowball-ignore-errors", "true"))).ShouldBe("200");
        (await ListKeysAsync()).ShouldBe("a x");
        (await SendAsync(Owner, "GET /bucket?uploads")).Values("Upload").ShouldBeEmpty();
    }

    [Fact]
    public async Task A_presigned_url_unpacks_nothing()
    {
        byte[] tar = SampleArchives.Tar("a");
        var request = Signer(Owner).Presign("PUT", "/bucket/a.tar", 60, headers: [Unpack, Sdk]);
        (await RawClient.SendAsync(World.Address, GatewayWorld.Head(request, tar.Length), tar)).Status.ShouldBe(501);
    }

    [Theory]
    [InlineData(0, "200")]
    [InlineData(1024, "400 InvalidRequest")]
    public async Task A_gzip_that_is_cut_between_two_files_is_refused(int cutBytes, string expected)
    {
        using var packed = new MemoryStream();
        await using var gzip = new GZipStream(packed, CompressionLevel.Fastest);
        await gzip.WriteAsync(SampleArchives.Tar("a").AsMemory(..^cutBytes));
        await gzip.FlushAsync();
        (await UnpackAsync(Owner, "a.tgz", packed.ToArray())).ShouldBe(expected);
    }

    private async Task<string> PutAsync(string caller, string key, byte[] body, params (string, string)[] headers) =>
        Show(await World.SendAsync("PUT", $"/bucket/{key}", null, headers, body, caller));

    private Task<string> UnpackAsync(string caller, string key, byte[] tar, params (string, string)[] headers) =>
        PutAsync(caller, key, tar, [Unpack, Sdk, .. headers]);
}
