using Ambry.Metadata;
using Ambry.Metadata.Raft;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Ambry.Tests.Metadata.Snapshots;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>Backups of a replicated mapping, asked for by a process that is no member.</summary>
[Trait("Speed", "Slow")]
public sealed class ClusterBackupTests(ITestOutputHelper output)
{
    private static CancellationToken None => CancellationToken.None;

    [Fact]
    public async Task A_backup_through_a_client_comes_back_in_one_process()
    {
        byte[] backup;
        BucketRecord bucket;
        ObjectVersion last;
        await using (var cluster = new MetadataCluster(output.WriteLine, shards: 2))
        {
            await cluster.OpenAllAsync(3);
            await using var client = await ClientAsync(cluster);
            bucket = await BackupTesting.FillAsync(client, client.Settings, 21, 60);
            last = await BackupTesting.CommitAsync(
                client, bucket, MetadataSamples.Key("last"), new MetadataSamples(5).Version());
            backup = await BackupTesting.BackupAsync(client);
            await BackupTesting.CommitAsync(
                client, bucket, MetadataSamples.Key("too late"), new MetadataSamples(6).Version());
        }

        var disk = new SimDisk();
        await BackupTesting.RestoreAsync(disk, backup);
        await using var alone = await BackupTesting.OpenAsync(disk);
        await ShouldHaveAsync(alone, bucket, last);
    }

    [Fact]
    public async Task A_member_that_is_gone_does_not_keep_a_backup_from_being_made()
    {
        await using var cluster = new MetadataCluster(output.WriteLine, shards: 2);
        await cluster.OpenAllAsync(3);
        await using var client = await ClientAsync(cluster);
        var bucket = await BackupTesting.FillAsync(client, client.Settings, 22, 30);
        var last = await BackupTesting.CommitAsync(
            client, bucket, MetadataSamples.Key("last"), new MetadataSamples(5).Version());
        await cluster.KillAsync((await cluster.LeaderAsync(0)).Self, seed: 1);
        await cluster.LeaderAsync(0);
        await cluster.LeaderAsync(1);

        byte[] backup = await BackupTesting.BackupAsync(client);

        var disk = new SimDisk();
        await BackupTesting.RestoreAsync(disk, backup);
        await using var alone = await BackupTesting.OpenAsync(disk);
        (await alone.FindBucketAsync("bucket", None))!.Id.ShouldBe(bucket.Id);
        (await alone.FindObjectAsync(bucket, MetadataSamples.Key("last"), None)).Version!.ReferenceId
            .ShouldBe(last.ReferenceId);
    }

    private static ValueTask<ClusterMetadataStore> ClientAsync(MetadataCluster cluster) =>
        cluster.ClientAsync(MetadataCluster.Name(1), MetadataCluster.Name(2), MetadataCluster.Name(3));

    private static async Task ShouldHaveAsync(IMetadataStore store, BucketRecord bucket, ObjectVersion last)
    {
        (await store.FindBucketAsync("bucket", None))!.Id.ShouldBe(bucket.Id);
        var found = await store.FindObjectAsync(bucket, MetadataSamples.Key("last"), None);
        (found.Version!.ReferenceId, found.Version.Number).ShouldBe((last.ReferenceId, last.Number));
        (await store.FindObjectAsync(bucket, MetadataSamples.Key("too late"), None)).Error
            .ShouldBe(MetadataError.NoSuchKey);
        var next = await BackupTesting.CommitAsync(
            store, bucket, MetadataSamples.Key("next"), new MetadataSamples(8).Version());
        next.Number.ShouldBeGreaterThan(last.Number);
    }
}
