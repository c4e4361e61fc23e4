using Ambry.Metadata;
using Ambry.Metadata.Storage;
using Ambry.Protocol;
using Ambry.Testing;
using Ambry.Testing.Metadata;
using Ambry.Tests.Metadata.Snapshots;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;
using Xunit.Abstractions;

namespace Ambry.Tests.Metadata.Raft;

/// <summary>A mapping that came back from a backup, or was a single process's, becomes a replicated one.</summary>
[Trait("Speed", "Slow")]
public sealed class RestoredMetadataTests(ITestOutputHelper output)
{
    private static readonly DataNodeId One = MetadataCluster.Name(1);

    private static CancellationToken None => CancellationToken.None;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task It_grows_to_three_members_and_the_first_may_go(bool isRestored)
    {
        await using var cluster = new MetadataCluster(output.WriteLine, shards: 2);
        var (bucket, last) = await MakeAsync(cluster, isRestored);
        await cluster.OpenAsync(One, One);
        await using (var client = await cluster.ClientAsync(One))
        {
            foreach (int number in (int[])[2, 3])
            {
                await cluster.OpenAsync(MetadataCluster.Name(number));
                var added = await client.AddMemberAsync(MetadataCluster.Name(number), null, None).AsTask()
                    .WaitAsync(MetadataCluster.Patience);
                added.Failure.ShouldBeNull(cluster.Describe());
            }
        }

        await cluster.KillAsync(One, seed: 1);

        await using var later = await cluster.ClientAsync(MetadataCluster.Name(2));
        (await later.FindBucketAsync("bucket", None))!.Id.ShouldBe(bucket.Id);
        (await later.FindObjectAsync(bucket, MetadataSamples.Key("last"), None)).Version!.Number
            .ShouldBe(last.Number);
        (await BackupTesting.CommitAsync(
            later, bucket, MetadataSamples.Key("next"), new MetadataSamples(8).Version())).Number
            .ShouldBeGreaterThan(last.Number);
    }

    /// <summary>A folder of a single process where the first member will be.</summary>
    private static async Task<(BucketRecord Bucket, ObjectVersion Last)> MakeAsync(
        MetadataCluster cluster, bool isRestored)
    {
        var disk = isRestored ? new SimDisk() : cluster.DiskOf(One);
        await using var single = await LocalMetadataStore.OpenAsync(
            disk, "mapping", cluster.Options, TimeProvider.System, NullLoggerFactory.Instance, None);
        var bucket = await BackupTesting.FillAsync(single, single.Settings, 31, 60);
        var last = await BackupTesting.CommitAsync(
            single, bucket, MetadataSamples.Key("last"), new MetadataSamples(5).Version());
        if (isRestored)
        {
            await BackupTesting.RestoreAsync(
                cluster.DiskOf(One), await BackupTesting.BackupAsync(single), folder: "mapping");
        }

        return (bucket, last);
    }
}
