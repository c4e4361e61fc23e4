using Ambry.Metadata;
using Ambry.Testing;
using Ambry.Tests.Metadata;
using Ambry.Tests.Metadata.Snapshots;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Samples;

/// <summary>Backups of a mapping with two shards. Written with AMBRY_WRITE_SAMPLES=1, and read for ever.</summary>
public sealed class BackupSampleTests
{
    private static readonly ObjectKey[] Keys =
        [.. Enumerable.Range(0, 6).Select(i => MetadataSamples.Key($"key-{i}"))];

    [Fact]
    public async Task A_backup_is_made()
    {
        await using var store = await BackupTesting.OpenAsync(new SimDisk(), shards: 2);
        var samples = new MetadataSamples(50);
        var bucket = await BackupTesting.BucketAsync(store, "bucket");
        foreach (var key in Keys)
        {
            var source = await BackupTesting.CommitAsync(store, bucket, key, samples.Version("sample"));
            (await store.AddReferenceAsync(bucket, key, source, samples.Id(), default)).ShouldBe(MetadataError.None);
        }

        byte[] backup = await BackupTesting.BackupAsync(store);
        await ShouldHoldAsync(backup, lacksReferences: false);
        if (Environment.GetEnvironmentVariable("AMBRY_WRITE_SAMPLES") == "1")
        {
            SampleArchive.Write("v4/mapping.backup", backup);
        }
    }

    [Theory]
    [InlineData("v3/mapping.backup", true)]
    [InlineData("v4/mapping.backup", false)]
    public async Task A_backup_reads_back(string sample, bool lacksReferences) =>
        await ShouldHoldAsync(SampleArchive.Read(sample), lacksReferences);

    private static async Task ShouldHoldAsync(byte[] backup, bool lacksReferences)
    {
        var disk = new SimDisk();
        (await BackupTesting.RestoreAsync(disk, backup)).Shards.ShouldBe(2);
        await using var store = await BackupTesting.OpenAsync(disk, shards: 2);
        (await store.IsRebuiltAsync(default)).ShouldBe(lacksReferences, "then old blobs are not given up");
        var bucket = (await store.FindBucketAsync("bucket", default)).ShouldNotBeNull();
        foreach (var key in Keys)
        {
            var found = await store.FindObjectAsync(bucket, key, default);
            found.Version.ShouldNotBeNull().ETag.ShouldBe("sample");
            (await store.ListReferencesAsync(bucket.Id, key, default)).Blobs.ShouldBe([found.Version.Blob.Id]);
        }
    }
}
