using Ambry.Disks;
using Ambry.Metadata;
using Ambry.Metadata.Codec;
using Ambry.Metadata.State;
using Ambry.Metadata.Storage;
using Ambry.Metadata.Storage.Engine;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Shouldly;

namespace Ambry.Tests.Metadata.Snapshots;

/// <summary>Mappings to back up, and what the tests of backups compare.</summary>
internal static class BackupTesting
{
    public const string Folder = "data/mapping";

    public static ValueTask<LocalMetadataStore> OpenAsync(IDisk disk, int shards = 4, TimeProvider? time = null) =>
        LocalMetadataStore.OpenAsync(
            disk,
            Folder,
            new MetadataOptions { ShardCount = shards, LogSegmentBytes = 1 << 20 },
            time ?? new FakeTimeProvider(),
            NullLoggerFactory.Instance,
            CancellationToken.None);

    public static async Task<byte[]> BackupAsync(IMetadataBackup metadataStore)
    {
        using var target = new MemoryStream();
        var summary = await metadataStore.BackupAsync(target, "the name", CancellationToken.None);
        summary.Bytes.ShouldBe(target.Length);
        return target.ToArray();
    }

    public static ValueTask<RestoreSummary> RestoreAsync(
        IDisk disk, byte[] backup, int? shards = null, string folder = Folder) => MetadataRestore.ToFolderAsync(
        disk,
        folder,
        new MemoryStream(backup),
        new MetadataRestoreOptions { ShardCount = shards, LogSegmentBytes = 1 << 20 },
        new FakeTimeProvider(),
        NullLoggerFactory.Instance,
        CancellationToken.None);

    /// <summary>Buckets, objects, overwritten and deleted ones, uploads and settings.</summary>
    public static async Task<BucketRecord> FillAsync(
        IMetadataStore store, ISystemSettings settings, int seed, int steps)
    {
        var random = new Random(seed);
        var samples = new MetadataSamples(seed);
        var bucket = await BucketAsync(store, "bucket");
        await BucketAsync(store, "empty");
        (await settings.PutAsync("kind/name", new byte[] { 1, 2, 3 }, null, CancellationToken.None)).Error
            .ShouldBe(MetadataError.None);
        for (int i = 0; i < steps; i++)
        {
            var key = MetadataSamples.Key($"k{random.Next(Math.Max(1, steps / 2))}");
            switch (random.Next(8))
            {
                case 0:
                    await store.DeleteObjectAsync(bucket, key, default, null, CancellationToken.None);
                    break;
                case 1:
                    await store.CreateUploadAsync(bucket, samples.Upload($"u{i}"), CancellationToken.None);
                    break;
                default:
                    await CommitAsync(store, bucket, key, samples.Version($"e{i}"));
                    break;
            }
        }

        return bucket;
    }

    public static async Task<BucketRecord> BucketAsync(IMetadataStore store, string name)
    {
        var made = await store.CreateBucketAsync(name, "o", "r", 0, MetadataSamples.Time, CancellationToken.None);
        made.Error.ShouldBe(MetadataError.None);
        return made.Bucket!;
    }

    public static async Task<ObjectVersion> CommitAsync(
        IMetadataStore store, BucketRecord bucket, ObjectKey key, ObjectVersion version)
    {
        var committed = await store.CommitObjectAsync(bucket, key, version, default, CancellationToken.None);
        committed.Error.ShouldBe(MetadataError.None);
        return committed.Version!;
    }

    /// <summary>Every row of every shard.</summary>
    public static async Task<List<string>> RowsAsync(LocalMetadataStore store, bool withDeletions = true)
    {
        var rows = new List<string>();
        foreach (var shard in store.Shards)
        {
            var items = await ((ShardEngine)shard.State).ScanAsync(
                default, default, int.MaxValue, CancellationToken.None);
            rows.AddRange(items
                .Where(item => withDeletions || !IsDeletion(item))
                .Select(item =>
                    $"{shard.Number} {Convert.ToHexString(item.Key.Span)} {Convert.ToHexString(item.Value.Span)}"));
        }

        return rows;
    }

    private static bool IsDeletion(ShardItem item) =>
        item.Key.Span[0] == StateKeys.GarbageTable
        && GarbageCodec.TryDecode(item.Value.Span, 0, 0, out var version) && version.DeleteBlob is not null;
}
