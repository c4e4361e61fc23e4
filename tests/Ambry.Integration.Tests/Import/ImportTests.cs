using System.Net;
using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Import;

/// <summary>One store imports from another. `compat-tests/run --suite import` has the other kinds of stores.</summary>
public sealed class ImportTests(ImportTests.Stores stores) : IClassFixture<ImportTests.Stores>
{
    private AmazonS3Client Old => stores.Old.S3;

    private AmazonS3Client New => stores.New.S3;

    [Fact]
    public async Task An_encrypted_multipart_version_keeps_its_id_and_parts_and_can_be_copied_and_appended_to()
    {
        string bucket = await NewBucketAsync(isVersioned: true);
        byte[][] parts = [TestContent.Bytes(1, TestContent.SmallestPart + 7), TestContent.Bytes(2, 70_000)];
        string id = await UploadAsync(bucket, parts);

        (await ImportAsync(bucket, 0, "--wait", "--verify-content")).ShouldContain("everything has arrived");

        GetObjectResponse second = await New.GetObjectAsync(new() { BucketName = bucket, Key = "a", PartNumber = 2 });
        (second.VersionId, second.ETag.Trim('"')).ShouldBe((id, TestContent.MultipartTag(parts)));
        second.ServerSideEncryptionMethod.ShouldBe(ServerSideEncryptionMethod.AES256);
        (await ReadAsync(second)).ShouldBe(parts[1]);
        (await New.CopyObjectAsync(new()
        {
            SourceBucket = bucket,
            SourceKey = "a",
            SourceVersionId = id,
            DestinationBucket = bucket,
            DestinationKey = "b",
            ServerSideEncryptionMethod = ServerSideEncryptionMethod.AES256,
        })).VersionId.ShouldNotBe(id);
        long size = parts.Sum(part => part.Length);
        await New.PutObjectAsync(new() { BucketName = bucket, Key = "a", ContentBody = "z", WriteOffsetBytes = size });
        TestContent.Md5(await ReadAsync(await New.GetObjectAsync(bucket, "a")))
            .ShouldBe(TestContent.Md5([.. parts, TestContent.Text("z")]));
        TestContent.Md5(await ReadAsync(await New.GetObjectAsync(bucket, "b"))).ShouldBe(TestContent.Md5(parts));
        await New.DeleteObjectAsync(bucket, "a", id);
        (await Should.ThrowAsync<AmazonS3Exception>(() => New.GetObjectAsync(bucket, "a", id)))
            .ErrorCode.ShouldBe("NoSuchVersion");
    }

    [Fact]
    public async Task An_object_that_was_written_here_stays_and_keeps_the_import_incomplete()
    {
        string bucket = await NewBucketAsync(isVersioned: false);
        await New.PutBucketAsync(bucket);
        await PutAsync(Old, bucket, "a", "there");
        await PutAsync(New, bucket, "a", "here");

        (await ImportAsync(bucket, 1, "--wait")).ShouldContain($"problem: {bucket}/a: another object was written here");

        (await ReadAsync(await New.GetObjectAsync(bucket, "a"))).ShouldBe(TestContent.Text("here"));
        (await ControlAsync(1, "status")).ShouldContain($"{bucket}: 1 buckets");
        (await RunAsync(1, "find", bucket)).ShouldContain("an import into this bucket has not finished");
        await ControlAsync(1, "finish", bucket);
        await ControlAsync(0, "finish", bucket, "--force");
        (await ControlAsync(0, "status")).ShouldNotContain(bucket);
    }

    [Fact]
    public async Task A_fallback_serves_and_lists_what_has_not_arrived_and_a_deleted_key_stays_away()
    {
        string bucket = await NewBucketAsync(isVersioned: false);
        byte[] large = TestContent.Bytes(3, TestContent.SmallestPart);
        await Old.PutObjectAsync(new() { BucketName = bucket, Key = "a", InputStream = new MemoryStream(large) });
        foreach (string key in new[] { "b", "c/1", "d/1", "e" })
        {
            await PutAsync(Old, bucket, key, key);
        }

        string job = await StartSlowFallbackAsync(bucket);
        await New.DeleteObjectAsync(bucket, "c/1");
        await PutAsync(New, bucket, "e", "here");

        var listed = await New.ListObjectsV2Async(new() { BucketName = bucket, Delimiter = "/" });
        listed.S3Objects.Select(one => $"{one.Key}{one.Size}").ShouldBe([$"a{large.Length}", "b1", "e4"]);
        listed.CommonPrefixes.ShouldBe(["d/"]);
        (await RunAsync(0, "find", bucket, "--name", "/1")).ShouldContain("  d/1\n1 object, 3 bytes; 4 examined");
        (await RunAsync(1, "find", bucket, "--type", "text")).ShouldContain("are not imported yet");
        (await ReadAsync(await New.GetObjectAsync(new() { BucketName = bucket, Key = "a", ByteRange = new(9, 99) })))
            .ShouldBe(large[9..100]);
        (await Should.ThrowAsync<AmazonS3Exception>(
            () => New.PutObjectAsync(new() { BucketName = bucket, Key = "b", ContentBody = "", IfNoneMatch = "*" })))
            .StatusCode.ShouldBe(HttpStatusCode.PreconditionFailed);

        await CancelAsync(job);
        (await ControlAsync(1, "finish", bucket)).ShouldContain($"{bucket}/d/1: it has not arrived");
        await ImportAsync(bucket, 0, "--wait");
        await ControlAsync(0, "finish", bucket);
        (await New.ListObjectsV2Async(new() { BucketName = bucket })).S3Objects.Select(one => $"{one.Key}{one.Size}")
            .ShouldBe([$"a{large.Length}", "b1", "d/13", "e4"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Undo_restores_keys_that_had_not_arrived(bool isVersioned)
    {
        string bucket = await NewBucketAsync(isVersioned);
        await PutAsync(Old, bucket, "a", new string('a', 1 << 20));
        await PutAsync(Old, bucket, "b", "deleted");
        await PutAsync(Old, bucket, "c", "overwritten");
        string job = await StartSlowFallbackAsync(bucket);
        string moment = $"{TimeProvider.System.GetUtcNow():O}";
        await RunAsync(0, "undo", "list", bucket);
        await New.DeleteObjectAsync(bucket, "b");
        await (isVersioned ? New.DeleteObjectAsync(bucket, "c") : (Task)PutAsync(New, bucket, "c", "wrong"));

        (await RunAsync(0, "undo", "restore", bucket, isVersioned ? "--since" : "--at", moment))
            .ShouldContain("restored 2");

        await CancelAsync(job);
        await ImportAsync(bucket, 0, "--wait");
        await ControlAsync(0, "finish", bucket);
        (await ReadAsync(await New.GetObjectAsync(bucket, "b"))).ShouldBe(TestContent.Text("deleted"));
        (await ReadAsync(await New.GetObjectAsync(bucket, "c"))).ShouldBe(TestContent.Text("overwritten"));
    }

    [Fact]
    public async Task A_hold_that_was_set_after_an_earlier_run_binds_during_the_fallback()
    {
        string bucket = await NewBucketAsync(isVersioned: true);
        string id = (await PutAsync(Old, bucket, "b", "held")).VersionId;
        await ImportAsync(bucket, 0, "--wait");
        await Old.PutObjectLegalHoldAsync(
            new() { BucketName = bucket, Key = "b", LegalHold = new() { Status = ObjectLockLegalHoldStatus.On } });
        await PutAsync(Old, bucket, "a", new string('a', 1 << 20));
        string job = await StartSlowFallbackAsync(bucket);

        (await Should.ThrowAsync<AmazonS3Exception>(() => New.DeleteObjectAsync(bucket, "b", id)))
            .StatusCode.ShouldBe(HttpStatusCode.Forbidden);

        await CancelAsync(job);
        await ControlAsync(0, "finish", bucket, "--force");
    }

    [Fact]
    public async Task Wrong_keys_this_store_and_a_folder_that_is_not_allowed_are_refused_at_once()
    {
        await stores.New.NewBucketAsync();
        string[] keys = ["--access-key", AmbryProcess.AccessKey, "--secret-key"];

        (await ControlAsync(1, ["start", "--from", stores.Old.Ambry.Endpoint, .. keys, "wrong"]))
            .ShouldContain("SignatureDoesNotMatch");
        (await ControlAsync(1, ["start", "--from", stores.New.Ambry.Endpoint, .. keys, AmbryProcess.SecretKey]))
            .ShouldContain("the source is this store");
        (await ControlAsync(1, "start", "--from", stores.New.Ambry.DataFolder)).ShouldContain("--import-folder");
    }

    private static async Task<byte[]> ReadAsync(GetObjectResponse response)
    {
        using (response)
        {
            using var bytes = new MemoryStream();
            await response.ResponseStream.CopyToAsync(bytes);
            return bytes.ToArray();
        }
    }

    private static Task<PutObjectResponse> PutAsync(AmazonS3Client s3, string bucket, string key, string text) =>
        s3.PutObjectAsync(new() { BucketName = bucket, Key = key, ContentBody = text });

    private async Task<string> NewBucketAsync(bool isVersioned)
    {
        string bucket = $"old-{Guid.NewGuid():N}";
        await Old.PutBucketAsync(
            new PutBucketRequest { BucketName = bucket, ObjectLockEnabledForBucket = isVersioned });
        return bucket;
    }

    private async Task<string> UploadAsync(string bucket, byte[][] parts)
    {
        string upload = (await Old.InitiateMultipartUploadAsync(
            new() { BucketName = bucket, Key = "a", ServerSideEncryptionMethod = ServerSideEncryptionMethod.AES256 }))
            .UploadId;
        var complete = new CompleteMultipartUploadRequest { BucketName = bucket, Key = "a", UploadId = upload };
        foreach ((int at, byte[] part) in parts.Index())
        {
            complete.AddPartETags(await Old.UploadPartAsync(new()
            {
                BucketName = bucket,
                Key = "a",
                UploadId = upload,
                PartNumber = at + 1,
                InputStream = new MemoryStream(part),
            }));
        }

        return (await Old.CompleteMultipartUploadAsync(complete)).VersionId;
    }

    /// <summary>Returns the job's id. Its first large object keeps it busy for longer than a test takes.</summary>
    private async Task<string> StartSlowFallbackAsync(string bucket)
    {
        string job = (await ImportAsync(bucket, 0, "--fallback", "--bandwidth", "1KiB")).Split("job ")[1][..32];
        await Poll.UntilAsync(
            async () => (await RunAsync(0, "mapping", "job", job)).Contains("can switch now"),
            TimeSpan.FromMinutes(2),
            "the fall-back does not start");
        return job;
    }

    private async Task CancelAsync(string job)
    {
        await RunAsync(0, "mapping", "job", job, "--cancel");
        await RunAsync(1, "mapping", "job", job, "--wait");
    }

    private Task<string> ImportAsync(string bucket, int exit, params string[] more) => ControlAsync(
        exit,
        [
            "start", "--from", stores.Old.Ambry.Endpoint, "--access-key", AmbryProcess.AccessKey,
            "--secret-key", AmbryProcess.SecretKey, "--bucket", bucket, "--name", bucket, .. more,
        ]);

    private Task<string> ControlAsync(int exit, params string[] words) => RunAsync(exit, ["import", .. words]);

    private Task<string> RunAsync(int exit, params string[] words) => Programs
        .ControlAsync([.. words, "--admin", new Uri(stores.New.Ambry.AdminEndpoint).Authority]).ShouldExitAsync(exit);

    public sealed class Stores : IAsyncLifetime
    {
        public InProcessFixture Old { get; } = new();

        public InProcessFixture New { get; } = new();

        public Task InitializeAsync() => Task.WhenAll(Old.InitializeAsync(), New.InitializeAsync());

        public Task DisposeAsync() => Task.WhenAll(Old.DisposeAsync(), New.DisposeAsync());
    }
}
