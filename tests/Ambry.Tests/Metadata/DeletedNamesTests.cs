using Ambry.Metadata;
using Ambry.Metadata.Listings;
using Ambry.Testing.Metadata;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Metadata;

/// <summary>What it costs to list past names that were deleted.</summary>
public sealed class DeletedNamesTests
{
    private static readonly CancellationToken Token = CancellationToken.None;

    [Fact]
    public async Task A_run_of_markers_longer_than_a_page_may_look_at_is_walked_in_several()
    {
        await using var store = InMemoryMetadataStore.Create(new MetadataOptions { ShardCount = 1 });
        var bucket = await VersionedAsync(store);
        int count = KeyLister.LooksMax + 100;
        for (int i = 0; i < count; i++)
        {
            await DeleteAsync(store, bucket, $"gone/{i:D6}", i);
        }

        var samples = new MetadataSamples(1);
        await store.CommitObjectAsync(bucket, MetadataSamples.Key("last"), samples.Version(), default, Token);

        foreach (byte[] delimiter in new[] { Array.Empty<byte>(), "/"u8.ToArray() })
        {
            var page = await store.ListObjectsAsync(bucket, new ListQuery(default, delimiter, default, 10), Token);
            page.Items.Single().Key.ToArray().ShouldBe("last"u8.ToArray());
            page.IsTruncated.ShouldBeFalse();
        }
    }

    [Fact]
    public async Task Listing_costs_as_much_as_its_page_however_many_versions_names_have()
    {
        await using var store = InMemoryMetadataStore.Create(new MetadataOptions { ShardCount = 1 });
        var bucket = await VersionedAsync(store);
        var samples = new MetadataSamples(1);
        for (int i = 0; i < 20; i++)
        {
            for (int version = 0; version < 200; version++)
            {
                await store.CommitObjectAsync(
                    bucket, MetadataSamples.Key($"k{i:D2}"), samples.Version(), default, Token);
            }
        }

        long before = store.States[0].ScannedItems;
        var page = await store.ListObjectsAsync(bucket, new ListQuery(default, default, default, 5), Token);

        page.Items.Count.ShouldBe(5);
        (store.States[0].ScannedItems - before).ShouldBeLessThan(200);
    }

    private static async Task<BucketRecord> VersionedAsync(InMemoryMetadataStore store)
    {
        var made = await store.CreateBucketAsync("b", "o", "r", 0, MetadataSamples.Time, Token);
        var set = await store.SetBucketSettingAsync(
            made.Bucket!, BucketSettings.Versioning, BucketSettings.ToBytes(VersioningMode.Enabled), Token);
        return set.Bucket!;
    }

    private static async Task DeleteAsync(InMemoryMetadataStore store, BucketRecord bucket, string key, int number)
    {
        var marker = new MarkerSeed(new Guid(number, 1, 0, new byte[8]), MetadataSamples.Time, "o");
        var deleted = await store.DeleteObjectAsync(bucket, MetadataSamples.Key(key), default, marker, Token);
        deleted.Error.ShouldBe(MetadataError.None);
    }
}
