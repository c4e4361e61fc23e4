using Ambry.Metadata;
using Ambry.Metadata.Commands;
using Ambry.Metadata.Storage.Snapshots;
using Ambry.Objects;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Ambry.Tests.Metadata.Snapshots;
using Ambry.Tests.Objects;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata.Quotas;

public sealed class QuotaTests
{
    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 12)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Gateways_that_race_and_fail_fill_a_limit_exactly(int seed) => QuotaWorld.Run(seed, async world =>
    {
        var first = await world.BucketAsync("first");
        bool isOwner = seed % 2 == 0;
        var quota = new Quota(Bytes: 2000);
        var quotas = world.Store.Quotas;
        await (isOwner ? quotas.SetAsync("ann", quota, default) : quotas.SetAsync(first, quota, default));
        BucketRecord[] buckets = isOwner ? [first, await world.BucketAsync("later", shards: 1)] : [first];
        world.Loss = seed % 3 * 0.05;
        world.AfterCommand = () => world.Stored.Bytes.ShouldBeLessThanOrEqualTo(2000);

        await Task.WhenAll(Enumerable.Range(0, 8).Select(async writer =>
        {
            var (gateway, bucket) = (world.NewGateway(), buckets[writer % buckets.Length]);
            for (int i = 0; i < 20; i++)
            {
                await world.PutAsync(bucket, $"k{world.Random.Next(30)}", world.Random.Next(400), gateway);
                await world.DeleteAsync(bucket, $"k{world.Random.Next(60)}");
            }
        }));

        (await world.PutAsync(first, "rest", 2000 - world.Stored.Bytes)).ShouldBe(MetadataError.None);
        (await world.PutAsync(first, "more", 1)).ShouldBe(
            isOwner ? MetadataError.OwnerQuotaExceeded : MetadataError.BucketQuotaExceeded);
    });

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_write_that_fits_is_not_refused_while_room_moves(int seed) => QuotaWorld.Run(seed, async world =>
    {
        var bucket = await world.BucketAsync("bucket", shards: 2 + (seed % 3));
        await world.Store.Quotas.SetAsync(bucket, new Quota(Objects: 4), default);
        await world.Store.Quotas.SetAsync("ann", new Quota(Bytes: 40), default);

        await Task.WhenAll(Enumerable.Range(0, 4).Select(async writer =>
        {
            var gateway = world.NewGateway();
            for (int i = 0; i < 25; i++)
            {
                (await world.PutAsync(bucket, $"{writer}/{i}", 10, gateway)).ShouldBe(MetadataError.None);
                await world.DeleteAsync(bucket, $"{writer}/{i}");
            }
        }));
    });

    [Fact]
    public void Above_a_lowered_limit_data_can_only_shrink() => QuotaWorld.Run(1, async world =>
    {
        var bucket = await world.BucketAsync("bucket");
        await world.PutAsync(bucket, "a", 100);
        await world.PutAsync(bucket, "b", 100);
        await world.Store.Quotas.SetAsync(bucket, new Quota(Bytes: 120), default);

        (await world.PutAsync(bucket, "a", 50)).ShouldBe(MetadataError.None);
        var before = world.Store.States.SelectMany(state => state.Items()).ToList();
        (await world.PutAsync(bucket, "a", 51)).ShouldBe(MetadataError.BucketQuotaExceeded);
        world.Store.States.SelectMany(state => state.Items()).ShouldBe(before);
        await world.DeleteAsync(bucket, "a");
        (await world.PutAsync(bucket, "c", 20)).ShouldBe(MetadataError.None);

        await world.Store.Quotas.SetAsync(bucket, default, default);
        (await world.PutAsync(bucket, "d", 1L << 50)).ShouldBe(MetadataError.None);
    });

    [Fact]
    public void A_transferred_bucket_is_charged_to_its_new_owner() => QuotaWorld.Run(1, async world =>
    {
        var (given, ofAnn, ofBob) = (await world.BucketAsync(
            "given"), await world.BucketAsync("a"), await world.BucketAsync("b", "bob"));
        await world.Store.Quotas.SetAsync("ann", new Quota(Bytes: 100), default);
        await world.Store.Quotas.SetAsync("bob", new Quota(Bytes: 100), default);
        await world.PutAsync(given, "k", 100);

        await world.Store.SetBucketSettingAsync(given, BucketSettings.Owner, "bob"u8.ToArray(), default);

        (await world.PutAsync(ofAnn, "k", 100)).ShouldBe(MetadataError.None);
        for (int i = 0; i < 12; i++)
        {
            (await world.PutAsync(ofBob, $"k{i}", 1)).ShouldBe(MetadataError.OwnerQuotaExceeded);
        }
    });

    [Fact]
    public async Task Every_kind_of_write_is_charged_and_a_refused_one_leaves_no_blob()
    {
        await using var world = await ObjectsWorld.CreateAsync();
        var store = world.LoseMetadata();
        var bucket = await BackupTesting.BucketAsync(store, ObjectsWorld.Bucket);
        await store.Quotas.SetAsync(bucket, new Quota(Bytes: 10), default);
        await world.PutWellAsync("k", new byte[6]);
        string id = await world.BeginUploadAsync("parts");
        var part = await world.PutPartAsync("parts", id, 1, new byte[4]);
        var unread = ObjectsWorld.Request(world.Content(Stream.Null, 1L << 30));

        ObjectError[] errors =
        [
            (await world.PutAsync("new", [1])).Error,
            (await world.Store.PutObjectAsync(ObjectsWorld.Path("large"), unread, default)).Error,
            (await world.CopyAsync("k", "copy")).Error,
            (await world.AppendAsync("k", [1])).Error,
            (await world.SharePartAsync("k", "parts", id, 2)).Error,
            (await world.Store.PutPartAsync(ObjectsWorld.Path("parts"), id, 2, world.Content([1]), default)).Error,
        ];

        errors.ShouldAllBe(error => error == ObjectError.BucketQuotaExceeded);
        (await world.CompleteAsync("parts", id, [part])).Error.ShouldBe(ObjectError.None);
        (await world.ReadAsync("k")).ShouldBe(new byte[6]);
        await world.DeleteAsync("k");
        await world.DeleteAsync("parts");
        await world.CollectGarbageAsync();
        world.LiveBlobs.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(1000)]
    [InlineData(0)]
    public async Task A_limit_set_during_a_backup_binds_every_restored_shard(long formerLimit)
    {
        var samples = new MetadataSamples(1);
        await using var store = await BackupTesting.OpenAsync(new SimDisk());
        var bucket = await BackupTesting.BucketAsync(store, "bucket");
        await PutAsync(store, 10);
        await (formerLimit > 0 ? store.Quotas.SetAsync(bucket, new Quota(Objects: formerLimit), default) : default);
        using var backup = new MemoryStream();
        var header = new BackupHeader(MetadataSamples.Time, 4, null, null) { Level = CommandLevel.Fields };
        await MetadataBackup.WriteAsync(backup, header, OpenAsync, NullLogger.Instance, default);

        var disk = new SimDisk();
        await BackupTesting.RestoreAsync(disk, backup.ToArray());
        await using var restored = await BackupTesting.OpenAsync(disk);
        await PutAsync(restored, 40);
        (await UsageScan.RunAsync(restored, bucket)).Objects.ShouldBe(15);

        async ValueTask<IShardSnapshot> OpenAsync(int shard, CancellationToken token)
        {
            await (shard == 0 ? store.Quotas.SetAsync(bucket, new Quota(Objects: 15), token) : default);
            return await ((IShardSnapshots)store.Shards[shard].State).TakeAsync(token);
        }

        async Task PutAsync(IMetadataStore into, int count)
        {
            for (int i = 0; i < count; i++)
            {
                await into.CommitObjectAsync(bucket, MetadataSamples.Key($"k{i}"), samples.Version(), default, default);
            }
        }
    }
}
