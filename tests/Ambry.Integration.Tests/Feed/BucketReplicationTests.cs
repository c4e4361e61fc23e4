using System.Security.Cryptography;
using Amazon.S3;
using Amazon.S3.Model;
using Ambry.Integration.Tests.Support;

namespace Ambry.Integration.Tests.Feed;

/// <summary>One store replicates to another. `compat-tests/run --suite replication` adds MinIO and cuts.</summary>
[Collection(nameof(FeedStores))]
public sealed class BucketReplicationTests(FeedStores stores) : IAsyncLifetime
{
    private const string Existing = "<ExistingObjectReplication><Status>Enabled</Status></ExistingObjectReplication>";

    private const string Deletions = "<DeleteReplication><Status>Enabled</Status></DeleteReplication>";
    private const string ReplicaChanges = "<SourceSelectionCriteria><ReplicaModifications><Status>Enabled</Status>"
        + "</ReplicaModifications></SourceSelectionCriteria>";

    private readonly string _bucket = $"copied-{Guid.NewGuid():N}";

    private AmazonS3Client Here => stores.Here.S3;

    private AmazonS3Client There => stores.There.S3;

    public async Task InitializeAsync()
    {
        await Here.PutBucketAsync(new PutBucketRequest { BucketName = _bucket, ObjectLockEnabledForBucket = true });
        await There.PutBucketAsync(new PutBucketRequest { BucketName = _bucket, ObjectLockEnabledForBucket = true });
        await AddTargetAsync(stores.Here, stores.There);
    }

    public Task DisposeAsync() => Task.CompletedTask;

    [Fact]
    public async Task Existing_and_new_versions_arrive_in_order_with_parts_markers_tags_and_locks()
    {
        await PutAsync(Here, "a", "first");
        await Here.DeleteObjectAsync(_bucket, "a");
        string old = (await PutAsync(Here, "a", "second")).VersionId;
        await ConfigureAsync(stores.Here, Existing);
        byte[][] parts = [TestContent.Bytes(1, TestContent.SmallestPart + 7), TestContent.Bytes(2, 70_000)];
        await UploadAsync("a", parts);
        await WaitForAsync("a", ReplicationStatus.Completed);

        await Here.PutObjectTaggingAsync(new()
        {
            BucketName = _bucket,
            Key = "a",
            VersionId = old,
            Tagging = new() { TagSet = [new() { Key = "k", Value = "v w" }] },
        });
        await Here.PutObjectLegalHoldAsync(new()
        {
            BucketName = _bucket,
            Key = "a",
            VersionId = old,
            LegalHold = new() { Status = ObjectLockLegalHoldStatus.On },
        });
        await WaitForAsync("a", ReplicationStatus.Completed, old);

        (await DescribeAsync(There)).ShouldBe(await DescribeAsync(Here));
        (await DescribeAsync(There)).Count.ShouldBe(4);
        var replica = await There.GetObjectMetadataAsync(_bucket, "a");
        (replica.ReplicationStatus, replica.ServerSideEncryptionMethod)
            .ShouldBe((ReplicationStatus.Replica, ServerSideEncryptionMethod.AES256));
    }

    [Theory]
    [InlineData("")]
    [InlineData(Deletions)]
    public async Task After_an_undo_the_destination_lists_the_key_again(string more)
    {
        await ConfigureAsync(stores.Here, more);
        await PutAsync(Here, "a", "kept");
        await Here.DeleteObjectAsync(_bucket, "a");
        await WaitForIdsAsync(There, 2);

        await FeedStores.ControlAsync(stores.Here, 0, "undo", "restore", _bucket, "--since", "1h");

        await WaitForIdsAsync(There, 1);
        (await DescribeAsync(There)).ShouldBe(await DescribeAsync(Here));
    }

    [Fact]
    public async Task Versions_that_undo_returns_reach_a_destination_that_has_deleted_them()
    {
        await ConfigureAsync(stores.Here, Deletions);
        string[] ids = [(await PutAsync(Here, "a", "old")).VersionId, (await PutAsync(Here, "a", "new")).VersionId];
        await WaitForAsync("a", ReplicationStatus.Completed);
        await Task.WhenAll(ids.Select(id => Here.DeleteObjectAsync(_bucket, "a", id)));
        await WaitForIdsAsync(There, 0);

        await FeedStores.ControlAsync(stores.Here, 0, "undo", "restore", _bucket, "--since", "1h");

        await Poll.UntilAsync(
            async () => (await There.ListVersionsAsync(_bucket)).Versions is { Count: > 1 }
                && (await DescribeAsync(There)).Distinct().SequenceEqual(await DescribeAsync(Here)),
            TimeSpan.FromMinutes(1),
            "the versions do not return");
    }

    [Fact]
    public async Task The_destination_stops_showing_the_writes_that_undo_has_deleted()
    {
        await ConfigureAsync(stores.Here, "");
        string kept = (await PutAsync(Here, "a", "kept")).ETag;
        await WaitForAsync("a", ReplicationStatus.Completed);
        string moment = $"{TimeProvider.System.GetUtcNow():O}";
        await FeedStores.ControlAsync(stores.Here, 0, "undo", "list", _bucket);
        await Task.WhenAll(PutAsync(Here, "a", "wrong"), PutAsync(Here, "ab", "wrong"));
        await WaitForIdsAsync(There, 3);

        await FeedStores.ControlAsync(stores.Here, 0, "undo", "restore", _bucket, "--at", moment, "--delete-newer");

        await WaitForIdsAsync(There, 5);
        (await There.ListObjectsAsync(_bucket)).S3Objects.Select(one => (one.Key, one.ETag)).ShouldBe([("a", kept)]);
    }

    [Fact]
    public async Task A_resync_uncovers_a_key_that_only_the_destination_hides()
    {
        await ConfigureAsync(stores.Here, "");
        await PutAsync(Here, "a", "kept");
        string marker = (await Here.DeleteObjectAsync(_bucket, "a")).VersionId;
        await WaitForIdsAsync(There, 2);
        await Here.DeleteObjectAsync(_bucket, "a", marker);

        await FeedStores.ControlAsync(stores.Here, 0, "replication", "resync", _bucket);

        await WaitForIdsAsync(There, 1);
        (await DescribeAsync(There)).ShouldBe(await DescribeAsync(Here));
    }

    [Fact]
    public async Task Two_stores_that_replicate_to_each_other_send_nothing_back()
    {
        await PutAsync(Here, "before", "stays");
        await AddTargetAsync(stores.There, stores.Here);
        await ConfigureAsync(stores.Here, "");
        await ConfigureAsync(stores.There, Existing);

        await PutAsync(Here, "a", "from here");
        await WaitForAsync("a", ReplicationStatus.Completed);
        await There.DeleteObjectAsync(_bucket, "a");
        await PutAsync(There, "a", "from there");
        await WaitForAsync("a", ReplicationStatus.Replica);

        // A key's records are handled in order, so an echo would have left before this version.
        await PutAsync(Here, "a", "last");
        await WaitForAsync("a", ReplicationStatus.Completed);
        List<string> there = await DescribeAsync(There);
        there.Count.ShouldBe(4);
        (await DescribeAsync(Here)).Take(4).ShouldBe(there);
        (await Here.GetObjectMetadataAsync(_bucket, "before")).ReplicationStatus.ShouldBeNull();
    }

    [Fact]
    public async Task A_version_that_the_target_refuses_fails_with_its_reason_and_is_tried_again()
    {
        await ConfigureAsync(stores.Here, "");
        await There.DeleteBucketAsync(_bucket);

        await PutAsync(Here, "a", "first");
        await WaitForAsync("a", ReplicationStatus.Failed);
        (await FeedStores.ControlAsync(stores.Here, 1, "replication", "status", _bucket)).ShouldContain("NoSuchBucket");

        await There.PutBucketAsync(new PutBucketRequest { BucketName = _bucket, ObjectLockEnabledForBucket = true });
        await FeedStores.ControlAsync(stores.Here, 0, "replication", "resync", _bucket);
        await WaitForAsync("a", ReplicationStatus.Completed);
        (await DescribeAsync(There)).ShouldBe(await DescribeAsync(Here));
    }

    [Fact]
    public async Task Deletions_and_tags_of_replicas_reach_the_same_version_and_no_other()
    {
        await AddTargetAsync(stores.There, stores.Here);
        await ConfigureAsync(stores.Here, Deletions);
        await ConfigureAsync(stores.There, Deletions + ReplicaChanges);
        List<string> ids = [];
        for (int count = 0; count < 3; count++)
        {
            ids.Insert(0, (await PutAsync(Here, "a", "same")).VersionId);
        }

        string[] markers =
        [
            (await Here.DeleteObjectAsync(_bucket, "a")).VersionId,
            (await Here.DeleteObjectAsync(_bucket, "a")).VersionId,
        ];
        string[] copies = (await WaitForIdsAsync(There, 4))[1..];

        await Task.WhenAll(markers.Append(ids[1]).Select(id => Here.DeleteObjectAsync(_bucket, "a", id)));
        (await WaitForIdsAsync(There, 2)).ShouldBe([copies[0], copies[2]]);
        await There.PutObjectTaggingAsync(
            new() { BucketName = _bucket, Key = "a", Tagging = new() { TagSet = [new() { Key = "k", Value = "v" }] } });
        await There.DeleteObjectAsync(_bucket, "a", copies[2]);

        (await WaitForIdsAsync(Here, 1)).ShouldBe([ids[0]]);
        (await DescribeAsync(Here)).ShouldBe(await DescribeAsync(There));
        await WaitForAsync("a", ReplicationStatus.Completed);
    }

    [Fact]
    public async Task A_deletion_that_a_lock_refuses_is_set_aside_until_a_retry()
    {
        await ConfigureAsync(stores.Here, Deletions);
        string id = (await PutAsync(Here, "a", "held")).VersionId;
        string copy = (await WaitForIdsAsync(There, 1))[0];
        await HoldAsync(ObjectLockLegalHoldStatus.On);

        await Here.DeleteObjectAsync(_bucket, "a", id);
        await PutAsync(Here, "a", "later");

        // Other keys show that the target is not away.
        await Poll.UntilAsync(
            async () => await PutAsync(Here, $"other-{Guid.NewGuid()}", "") is not null
                && (await There.ListVersionsAsync(_bucket, "a")).Versions.Count == 2,
            TimeSpan.FromMinutes(2),
            "the later version waits for ever");
        (await FeedStores.ControlAsync(stores.Here, 1, "target", "items", _bucket)).ShouldContain("AccessDenied");
        await HoldAsync(ObjectLockLegalHoldStatus.Off);
        await FeedStores.ControlAsync(stores.Here, 0, "target", "retry", _bucket);
        (await WaitForIdsAsync(There, 1)).ShouldNotContain(copy);

        Task HoldAsync(ObjectLockLegalHoldStatus status) => There.PutObjectLegalHoldAsync(
            new() { BucketName = _bucket, Key = "a", VersionId = copy, LegalHold = new() { Status = status } });
    }

    [Fact]
    public async Task Rules_need_versioning_a_known_target_and_its_bucket()
    {
        string plain = await stores.Here.NewBucketAsync();
        (await FeedStores.PutDocumentAsync(stores.Here, plain, "replication", Document(_bucket, _bucket, "")))
            .Text.ShouldContain("Versioning must be");
        await Here.PutBucketVersioningAsync(
            new() { BucketName = plain, VersioningConfig = new() { Status = "Enabled" } });
        (string Document, string Code)[] wrong =
        [
            (Document("nobody", _bucket, ""), "InvalidArgument"),
            (Document(_bucket, "no-such-bucket", ""), "InvalidRequest"),
            (Document(_bucket, _bucket, "<Filtre/>"), "MalformedXML"),
            (Document(_bucket, await stores.There.NewBucketAsync(), Deletions), "InvalidRequest"),
        ];
        foreach (var (document, code) in wrong)
        {
            (await FeedStores.PutDocumentAsync(stores.Here, plain, "replication", document)).Code.ShouldBe(code);
        }

        await FeedStores.PutDocumentAsync(stores.Here, plain, "replication", Document(_bucket, _bucket, ""));
        (await Here.GetBucketReplicationAsync(new() { BucketName = plain })).Configuration.Rules
            .ShouldHaveSingleItem().Destination.BucketArn.ShouldBe($"arn:aws:s3:::{_bucket}");
        const string Suspend = "<VersioningConfiguration><Status>Suspended</Status></VersioningConfiguration>";
        (await FeedStores.PutDocumentAsync(stores.Here, plain, "versioning", Suspend)).Code.ShouldBe(
            "InvalidBucketState");
        await Here.DeleteBucketReplicationAsync(new() { BucketName = plain });
        (await FeedStores.PutDocumentAsync(stores.Here, plain, "versioning", Suspend)).Status.ShouldBe(200);
    }

    [Fact]
    public async Task The_holder_of_a_presigned_url_cannot_mark_an_upload_as_a_replica()
    {
        string url = await There.GetPreSignedURLAsync(new()
        {
            BucketName = _bucket,
            Key = "a",
            Verb = HttpVerb.PUT,
            Protocol = Amazon.S3.Protocol.HTTP,
            Expires = TimeProvider.System.GetUtcNow().UtcDateTime.AddHours(1),
        });
        using var http = new HttpClient { DefaultRequestHeaders = { { "x-ambry-replica", "true" } } };

        using var response = await http.PutAsync(url, new ByteArrayContent([1]));

        (await response.Content.ReadAsStringAsync()).ShouldContain("must be signed");
    }

    private static string Document(string target, string bucket, string more) =>
        $"<ReplicationConfiguration><Role>arn:aws:iam::000000000000:role/{target}</Role><Rule><Status>Enabled</Status>"
        + $"<Filter/><DeleteMarkerReplication><Status>Enabled</Status></DeleteMarkerReplication>{more}"
        + $"<Destination><Bucket>arn:aws:s3:::{bucket}</Bucket></Destination></Rule></ReplicationConfiguration>";

    private Task<string> AddTargetAsync(AmbryFixture from, AmbryFixture to) => FeedStores.ControlAsync(
        from,
        0,
        [
            "target", "add", _bucket, "s3", $"endpoint={to.Ambry.Endpoint}", $"access_key={AmbryProcess.AccessKey}",
            $"secret_key={AmbryProcess.SecretKey}",
        ]);

    private async Task ConfigureAsync(AmbryFixture store, string more) =>
        $"{await FeedStores.PutDocumentAsync(store, _bucket, "replication", Document(_bucket, _bucket, more))}"
            .ShouldBe("200 ");

    private Task<PutObjectResponse> PutAsync(AmazonS3Client s3, string key, string text) => s3.PutObjectAsync(
        new() { BucketName = _bucket, Key = key, ContentBody = text, Metadata = { ["note"] = text } });

    /// <summary>Waits until a version in the first store has a status. A delete marker has none.</summary>
    private Task WaitForAsync(string key, ReplicationStatus status, string? version = null) =>
        Poll.UntilAsync(
        async () => (await new SignedClient(stores.Here.Ambry).SendAsync(
            "HEAD", $"/{_bucket}/{key}", version is null ? [] : [("versionId", version)]))["x-amz-replication-status"]
            == status.Value,
        TimeSpan.FromMinutes(2),
        $"{key} does not become {status}");

    private async Task<string[]> WaitForIdsAsync(AmazonS3Client s3, int count)
    {
        List<S3ObjectVersion> found = [];
        await Poll.UntilAsync(
            async () => (found = (await s3.ListVersionsAsync(_bucket, "a")).Versions ?? []).Count == count,
            TimeSpan.FromMinutes(2),
            $"the key does not get {count} versions");
        return [.. found.Select(version => version.VersionId)];
    }

    private async Task UploadAsync(string key, byte[][] parts)
    {
        string id = (await Here.InitiateMultipartUploadAsync(
            new() { BucketName = _bucket, Key = key, ServerSideEncryptionMethod = ServerSideEncryptionMethod.AES256 }))
            .UploadId;
        var complete = new CompleteMultipartUploadRequest { BucketName = _bucket, Key = key, UploadId = id };
        foreach ((int at, byte[] part) in parts.Index())
        {
            complete.AddPartETags(await Here.UploadPartAsync(new()
            {
                BucketName = _bucket,
                Key = key,
                UploadId = id,
                PartNumber = at + 1,
                InputStream = new MemoryStream(part),
            }));
        }

        await Here.CompleteMultipartUploadAsync(complete);
    }

    /// <summary>All versions in the order of a listing, without their ids and times.</summary>
    private async Task<List<string>> DescribeAsync(AmazonS3Client s3)
    {
        List<string> lines = [];
        foreach (S3ObjectVersion version in (await s3.ListVersionsAsync(_bucket)).Versions)
        {
            if (version.IsDeleteMarker == true)
            {
                lines.Add($"{version.Key} marker");
                continue;
            }

            using GetObjectResponse got = await s3.GetObjectAsync(_bucket, version.Key, version.VersionId);
            string hash = Convert.ToHexString(await SHA256.HashDataAsync(got.ResponseStream));
            lines.Add($"{version.Key} {got.ETag} {hash} {got.Headers.ContentType} {got.Metadata["note"]} "
                + $"{got.TagCount} {got.ObjectLockLegalHoldStatus}");
        }

        return lines;
    }
}
