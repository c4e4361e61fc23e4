using Ambry.Protocol;
using Ambry.Server;
using Ambry.Store.Compaction;
using Ambry.Testing;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Server;

/// <summary>One partition with room for about 400 blobs, or a disk with room for fewer. Account 1 is S3's.</summary>
public sealed class ShortenedRetentionTests
{
    private const long SpaceBytes = 2 << 20;

    private readonly RecordingLogger _logger = new();

    [Theory]
    [InlineData(SpaceBytes, long.MaxValue)]
    [InlineData(64 * SpaceBytes, SpaceBytes)]
    public async Task Overwrites_fill_neither_a_partition_nor_its_disk(long partitionBytes, long diskBytes)
    {
        await using var world = await OpenAsync(partitionBytes, diskBytes);
        (await world.PutAsync(0, -1)).ShouldBe(PeerError.None);

        (await OverwriteAsync(world, 700)).ShouldBe(PeerError.None);

        (await world.GetAsync(0, -1)).ShouldBe(PeerError.None);
        _logger.Warnings.ShouldContain(line => line.Contains("retains deleted objects for"));
    }

    [Fact]
    public async Task An_operator_can_insist_on_the_full_retention()
    {
        await using var world = await OpenAsync(retentionMin: TimeSpan.FromDays(7));

        (await OverwriteAsync(world, 700)).ShouldBe(PeerError.PartitionReadOnly);

        (await UndeleteAsync(world, DiskWorld.Blob(0, 0))).ShouldBe(PeerError.None);
    }

    [Fact]
    public async Task A_full_disk_takes_writes_again_a_minute_after_the_deletes()
    {
        await using var world = await OpenAsync(64 * SpaceBytes, SpaceBytes);
        (await OverwriteAsync(world, 700, runsWorkers: false)).ShouldBe(PeerError.PartitionReadOnly);

        await RunAsync(world, TimeSpan.Zero);
        (await world.PutAsync(0, -1)).ShouldBe(PeerError.PartitionReadOnly);
        await RunAsync(world, TimeSpan.FromSeconds(61));

        (await world.PutAsync(0, -1)).ShouldBe(PeerError.None);
    }

    [Fact]
    public async Task The_retention_follows_the_fill_and_never_shrinks_for_other_accounts()
    {
        await using var world = await OpenAsync();
        var handle = new BlobId(new DataCenterId(1), 2, 1, new PartitionId(0), BlobKind.Simple, Guid.Empty);
        await world.Node.PutAsync(
            new PutBlobRequest(handle, new BlobProperties(1, world.Time.GetUtcNow()), default, new byte[1]), default);
        await DeleteAsync(world, handle);
        CompactionWorker worker = world.Node.Maintenance.Compaction[0];
        List<TimeSpan> seen = [];
        for (int number = 0; await world.PutAsync(0, number) == PeerError.None; number++)
        {
            seen.Add(worker.ObjectRetention);
            await DeleteAsync(world, DiskWorld.Blob(0, number));
        }

        await RunAsync(world, TimeSpan.FromMinutes(2));

        seen.Distinct().Select(retention => (int)retention.TotalMinutes).ShouldBe([7 * 1440, 1440, 60, 1]);
        worker.ObjectRetention.ShouldBe(TimeSpan.FromDays(7));
        (await UndeleteAsync(world, handle)).ShouldBe(PeerError.None);
        (await world.GetAsync(0, 0)).ShouldBe(PeerError.Deleted);
        (await world.PutAsync(0, 0)).ShouldBe(PeerError.Deleted);

        // The last blob is still in the tail, but compaction has seen its retention end.
        await worker.RunOnceAsync(default);
        (await UndeleteAsync(world, DiskWorld.Blob(0, seen.Count - 1))).ShouldBe(PeerError.UndeleteRefused);
        using GetBlobResponse running = await world.Node.GetAsync(
            new GetBlobRequest(DiskWorld.Blob(0, seen.Count - 1), IncludeDeleted: true), default);
        running.Error.ShouldBe(PeerError.None, "a download goes on while the bytes are there");
        await OverwriteAsync(world, 1, first: 1000);
        (await UndeleteAsync(world, DiskWorld.Blob(0, 1000))).ShouldBe(PeerError.None);
    }

    /// <summary>Writes and deletes a blob every minute, and returns the first refusal.</summary>
    private static async Task<PeerError> OverwriteAsync(
        DiskWorld world, int count, bool runsWorkers = true, int first = 0)
    {
        for (int number = first; number < first + count; number++)
        {
            if (await world.PutAsync(0, number) is not PeerError.None and var refusal)
            {
                return refusal;
            }

            await DeleteAsync(world, DiskWorld.Blob(0, number));
            if (runsWorkers && number % 5 == 0)
            {
                await RunAsync(world, TimeSpan.FromMinutes(5));
            }
        }

        return PeerError.None;
    }

    private static async Task RunAsync(DiskWorld world, TimeSpan after)
    {
        world.Time.Advance(after);
        foreach (var worker in world.Node.Workers.Where(w => w.Kind is NodeWorkerKind.Disk or NodeWorkerKind.Space))
        {
            await worker.RunOnceAsync(default);
        }
    }

    private static async Task DeleteAsync(DiskWorld world, BlobId id) =>
        (await world.Node.DeleteAsync(new DeleteBlobRequest(id, world.Time.GetUtcNow()), default))
            .ShouldBe(PeerError.None);

    private static async Task<PeerError> UndeleteAsync(DiskWorld world, BlobId id) =>
        await world.Node.UndeleteAsync(new UndeleteBlobRequest(id, world.Time.GetUtcNow()), default);

    private async Task<DiskWorld> OpenAsync(
        long partitionBytes = SpaceBytes, long diskBytes = long.MaxValue, TimeSpan? retentionMin = null)
    {
        var maintenance = new MaintenanceOptions { ObjectAccount = 1, CompactionRate = ThrottleOptions.Fixed(0) };
        maintenance.DeletedRetentionMin = retentionMin ?? maintenance.DeletedRetentionMin;
        var world = new DiskWorld(disks: 1, partitions: 1, partitionBytes)
        {
            Logger = _logger,
            Options = new() { SegmentBytesMin = 64 << 10, SegmentBytesMax = 64 << 10, Maintenance = maintenance },
        };
        (world.Disks[0].KeepsReservations, world.Disks[0].CapacityBytes) = (true, diskBytes);
        await world.OpenAsync();
        return world;
    }
}
