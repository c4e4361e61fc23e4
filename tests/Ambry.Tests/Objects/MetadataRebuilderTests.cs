using Ambry.Metadata;
using Ambry.Objects;
using Ambry.Objects.Consistency;
using Ambry.Router;
using Ambry.Tests.Router;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;
using static Ambry.Tests.Objects.ObjectsWorld;

namespace Ambry.Tests.Objects;

public sealed class MetadataRebuilderTests
{
    private static readonly byte[] Small = RouterWorld.Bytes(100, seed: 1);
    private static readonly byte[] Large = RouterWorld.Bytes((3 * RouterWorld.ChunkBytes) + 5, seed: 2);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(1000)]
    public async Task Every_object_is_back_as_it_was(int keysPerPass)
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.Store.CreateBucketAsync("other", "someone", "there", default);
        await world.PutWellAsync("small", Small);
        await world.PutWellAsync("large", Large);
        await world.PutWellAsync("empty", []);
        await world.Store.PutObjectAsync(Path("small", "other"), Request(world.Content(Large)), default);
        string upload = await world.BeginUploadAsync("movie");
        var first = await world.PutPartAsync("movie", upload, 2, Large);
        var second = await world.PutPartAsync("movie", upload, 7, Small);
        (await world.CompleteAsync("movie", upload, [first, second])).Error.ShouldBe(ObjectError.None);
        var before = await AllAsync(world);

        world.LoseMetadata();
        var report = await RebuildAsync(world, options => options.KeysPerPass = keysPerPass);

        (report.Error, report.IsComplete).ShouldBe((RebuildError.None, true));
        report.Buckets.Select(bucket => (bucket.Name, bucket.Objects))
            .ShouldBe([(ObjectsWorld.Bucket, 4L), ("other", 1L)]);
        report.Unused.ShouldBe(new Dictionary<UnusedBlob, long> { [UnusedBlob.Part] = 2 });
        report.Buckets.Sum(bucket => bucket.ETagsComputed + bucket.ETagsUnknown).ShouldBe(0);
        var after = await AllAsync(world);
        after.Keys.ShouldBe(before.Keys);
        foreach (string name in before.Keys)
        {
            ShouldShowTheSame(after[name], before[name]);
        }

        (await world.ReadAsync("movie")).ShouldBe([.. Large, .. Small]);
        (await world.ReadAsync("small")).ShouldBe(Small);
        var bucket = (await world.Store.FindBucketAsync("other", default)).Value!;
        (bucket.Region, bucket.CreatedAt).ShouldBe(("there", world.Routing.Time.GetUtcNow()));
        (await world.Store.FindCompletedUploadAsync(Path("movie"), upload, default)).Error.ShouldBe(ObjectError.None);
    }

    [Fact]
    public async Task The_newest_blob_of_a_name_wins_and_no_other_one_is_harmed()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("name", Small);
        world.Routing.Time.Advance(TimeSpan.FromSeconds(1));
        await world.PutWellAsync("name", Large);
        await world.PutWellAsync("gone", Small);
        await world.Store.DeleteObjectAsync(Path("gone"), ObjectsWorld.Deletion, default);
        await world.GarbageCollector.RunOnceAsync(default);
        var live = world.LiveBlobs;

        world.LoseMetadata();
        var report = await RebuildAsync(world);
        await world.CollectGarbageAsync();

        report.Buckets.Single().Objects.ShouldBe(1);
        (await world.ReadAsync("name")).ShouldBe(Large);
        (await world.ReadAsync("gone")).ShouldBeNull();
        world.LiveBlobs.ShouldBe(live, ignoreOrder: true);
    }

    [Fact]
    public async Task It_says_of_each_bucket_what_is_not_back()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.Store.CreateBucketAsync("kept", "owner", "here", default);
        var kept = (await world.Metadata.FindBucketAsync("kept", default))!;
        await world.Metadata.SetBucketSettingAsync(
            kept, BucketSettings.Versioning, BucketSettings.ToBytes(VersioningMode.Enabled), default);
        for (int i = 0; i < 3; i++)
        {
            await world.Store.PutObjectAsync(Path("name", "kept"), Request(world.Content(Small)), default);
            await world.PutWellAsync("name", Small);
            world.Routing.Time.Advance(TimeSpan.FromSeconds(1));
        }

        string upload = await world.BeginUploadAsync("movie");
        var used = await world.PutPartAsync("movie", upload, 1, Large);
        await world.PutPartAsync("movie", upload, 2, Small);
        (await world.CompleteAsync("movie", upload, [used])).Error.ShouldBe(ObjectError.None);

        world.LoseMetadata();
        var report = await RebuildAsync(world);

        var versioned = report.Buckets.Single(bucket => bucket.Name == "kept");
        (versioned.Objects, versioned.Unused.Count).ShouldBe((3L, 0));
        var plain = report.Buckets.Single(bucket => bucket.Name == ObjectsWorld.Bucket);
        (plain.Objects, plain.Unused[UnusedBlob.Older], plain.LooseParts).ShouldBe((2L, 2L, 1L));
        (await world.Metadata.FindBucketAsync("kept", default))!.Versioning.ShouldBe(VersioningMode.Enabled);
    }

    [Fact]
    public async Task What_was_lent_and_what_was_appended_is_safe_again()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("source", Large);
        string upload = await world.BeginUploadAsync("whole");
        var part = await world.SharePartAsync("source", "whole", upload, 1);
        (await world.CompleteAsync("whole", upload, [part.Value!])).Error.ShouldBe(ObjectError.None);
        await world.PutWellAsync("log", Small);
        world.Routing.Time.Advance(TimeSpan.FromSeconds(1));
        await world.AppendAsync("log", Large);

        world.LoseMetadata();
        (await RebuildAsync(world)).Error.ShouldBe(RebuildError.None);
        await world.DeleteAsync("source");
        await world.RepairAsync();

        (await world.ReadAsync("whole")).ShouldBe(Large);
        (await world.ReadAsync("log")).ShouldBe([.. Small, .. Large]);
    }

    [Fact]
    public async Task A_mapping_that_is_not_lost_is_left_as_it_is()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("name", Small);

        (await RebuildAsync(world)).Error.ShouldBe(RebuildError.NotEmpty);

        world.Nodes.Requests.ShouldBe(0);
        (await world.ReadAsync("name")).ShouldBe(Small);
    }

    [Fact]
    public async Task A_dry_run_says_what_it_would_do_and_does_nothing()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("name", Small);
        world.LoseMetadata();

        var report = await RebuildAsync(world, options => options.IsDryRun = true);

        (report.IsDryRun, report.Buckets.Single().Objects, report.Buckets.Single().Bytes).ShouldBe((true, 1L, 100L));
        (await world.Metadata.ListBucketsAsync(default)).ShouldBeEmpty();
    }

    [Fact]
    public async Task What_is_left_of_an_earlier_bucket_of_the_name_stays_away()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("old", Small);
        await world.CopyAsync("old", "elsewhere");
        await world.Store.CreateBucketAsync("copies", "owner", "here", default);
        await world.Store.CopyObjectAsync(
            Path("old"),
            Path("copy", "copies"),
            seen =>
                new CopyObjectRequest(
                    "owner", seen.Version.Headers, seen.Version.UserMetadata, seen.Version.Checksum, default),
            default);
        await world.Store.DeleteObjectAsync(Path("old"), ObjectsWorld.Deletion, default);
        await world.Store.DeleteObjectAsync(Path("elsewhere"), ObjectsWorld.Deletion, default);
        (await world.Store.DeleteBucketAsync(ObjectsWorld.Bucket, default)).ShouldBe(ObjectError.None);
        await world.CollectGarbageAsync();
        world.Routing.Time.Advance(TimeSpan.FromSeconds(1));
        await world.Store.CreateBucketAsync(ObjectsWorld.Bucket, "owner", "here", default);
        await world.PutWellAsync("new", Large);

        world.LoseMetadata();
        var report = await RebuildAsync(world);

        report.Buckets.Select(one => (one.Name, one.Objects)).ShouldBe([("bucket", 1), ("bucket-earlier-1", 1)]);
        report.Listed.ShouldBeEmpty();
        (await world.ReadAsync("old")).ShouldBeNull();
        (await world.ReadAsync("new")).ShouldBe(Large);
    }

    [Fact]
    public async Task Objects_of_the_first_annotation_are_back_with_a_computed_etag()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutAsOfOldAsync("small", Small);
        await world.PutAsOfOldAsync("large", Large);
        world.LoseMetadata();

        var report = await RebuildAsync(world, options => options.ETagBytesMax = 1000);

        var bucket = report.Buckets.Single();
        (bucket.Objects, bucket.ETagsComputed, bucket.ETagsUnknown).ShouldBe((2L, 1L, 1L));
        var small = (await world.Store.FindObjectAsync(Path("small"), default)).Value!;
        small.Version.ETag.ShouldBe(Convert.ToHexStringLower(System.Security.Cryptography.MD5.HashData(Small)));
        (await world.ReadAsync("large")).ShouldBe(Large);
    }

    [Fact]
    public async Task A_blob_that_only_one_replica_has_is_found_and_what_cannot_be_used_is_said()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("name", Small);
        var blob = world.LiveBlobs.Single();
        await world.Routing.PutAsync(Small, RouterWorld.Plain);
        await world.Routing.PutAsync(Small, new PutBlobOptions(1, 1, new byte[] { 9 }));
        var replicas = world.Listing.ReplicasOf(blob.Partition);
        world.Routing.Peers.Forget(replicas[0], blob);
        world.LoseMetadata();

        var report = await RebuildAsync(world);

        report.Buckets.Single().Objects.ShouldBe(1);
        report.Unused.ShouldBe(
            new Dictionary<UnusedBlob, long> { [UnusedBlob.Foreign] = 1, [UnusedBlob.Unannotated] = 1 },
            ignoreOrder: true);
        (await world.ReadAsync("name")).ShouldBe(Small);
        RebuildReport.NotKnown.ShouldNotBeEmpty();
    }

    [Fact]
    public async Task A_replica_that_does_not_answer_makes_it_incomplete()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        await world.PutWellAsync("name", Small);
        world.LoseMetadata();
        world.Nodes.Silent.Add(world.Routing.Nodes[0]);

        var report = await RebuildAsync(world);

        (report.IsComplete, report.SkippedPartitions.Count, report.Buckets.Single().Objects).ShouldBe((false, 0, 1L));
    }

    internal static async Task<RebuildReport> RebuildAsync(ObjectsWorld world, Action<RebuildOptions>? configure = null)
    {
        var options = new RebuildOptions();
        configure?.Invoke(options);
        var rebuilder = new MetadataRebuilder(
            world.Listing,
            world.Shards,
            world.Routing.Router,
            world.Routing.Time,
            NullLogger<MetadataRebuilder>.Instance);
        return await rebuilder.RunAsync(options, default);
    }

    internal static void ShouldShowTheSame(StoredObject after, StoredObject before)
    {
        (after.Version.SizeBytes, after.Version.ETag, after.Version.LastModified, after.Version.Owner).ShouldBe(
            (before.Version.SizeBytes, before.Version.ETag, before.Version.LastModified, before.Version.Owner));
        after.Version.Headers.ShouldBe(before.Version.Headers);
        after.Version.UserMetadata.ShouldBe(before.Version.UserMetadata);
        after.Version.Checksum.ShouldBe(before.Version.Checksum);
        after.Version.Parts.ShouldBe(before.Version.Parts);
    }

    /// <summary>By bucket and key.</summary>
    internal static async Task<SortedDictionary<string, StoredObject>> AllAsync(ObjectsWorld world)
    {
        var all = new SortedDictionary<string, StoredObject>(StringComparer.Ordinal);
        foreach (var bucket in await world.Store.ListBucketsAsync(default))
        {
            var page = await world.Store.ListObjectsAsync(
                bucket.Name, new ListQuery(default, default, default, 1000), default);
            foreach (var item in page.Value!.Items)
            {
                all[$"{bucket.Name}/{System.Text.Encoding.UTF8.GetString(item.Key.Span)}"] =
                    new StoredObject(new ObjectPath(bucket.Ref, item.Key), item.Version!, null);
            }
        }

        return all;
    }
}
