using Ambry.Metadata;
using Ambry.Objects.Backups;
using Ambry.Objects.Consistency;
using Ambry.Protocol;
using Ambry.Testing;
using Ambry.Testing.Peers;
using Microsoft.Extensions.Logging.Abstractions;
using Shouldly;
using Xunit;

namespace Ambry.Tests.Objects;

public sealed class BackupWorkerTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task The_newest_backups_are_kept_and_the_newest_has_every_key()
    {
        await using var world = await BackupWorld.CreateAsync();

        await world.BackUpAsync(BackupWorld.KeptMax + 2);

        var found = await world.FindAsync();
        found.ShouldBe((await world.Worker.ReadCatalogAsync(default)).Backups.Reverse());
        found.Count.ShouldBe(BackupWorld.KeptMax);
        found[0].BlobId.Kind.ShouldBe(BlobKind.Composite);
        await world.ShouldHaveNoStrayChunkAsync();
        await world.RestoreAsync(found[0]);
        (await world.Objects.ReadAsync("key-6")).ShouldBe([6]);
    }

    [Fact]
    public async Task New_master_keys_are_backed_up_at_once_and_displace_only_one_older_backup()
    {
        await using var world = await BackupWorld.CreateAsync();
        await world.BackUpAsync(BackupWorld.KeptMax);
        var before = await world.FindAsync();

        for (byte version = 1; version <= 4; version++)
        {
            await world.Store.Settings.PutAsync("kms/one", new[] { version }, null, default);
            await world.RunAsync(Minute);
        }

        var found = await world.FindAsync();
        found.Skip(1).ShouldBe(before.SkipLast(1));
        await world.ChangeAsync();
        await world.RunAsync(Minute);
        (await world.FindAsync()).ShouldBe(found);
        await world.ShouldHaveNoStrayChunkAsync();
        await world.RestoreAsync(found[0]);
        (await world.Store.Settings.FindAsync("kms/one", default)).ShouldNotBeNull().Value.ToArray().ShouldBe([4]);
    }

    [Fact]
    public async Task A_request_during_a_backup_causes_one_more()
    {
        await using var world = await BackupWorld.CreateAsync();
        var source = new ScriptedBackup(
            world.Store, () => BackupWorker.RequestAsync(world.Store, world.Objects.Routing.Time, "job", default));
        await world.RunAsync(worker: world.NewWorker(source));

        await world.ChangeAsync();
        await world.RunAsync(Minute);

        var found = await world.FindAsync();
        found.Count.ShouldBe(2);
        await world.ChangeAsync();
        await world.RunAsync(Minute);
        (await world.FindAsync()).ShouldBe(found);
    }

    [Fact]
    public async Task An_unchanged_store_gets_no_backup_and_its_age_starts_again()
    {
        await using var world = await BackupWorld.CreateAsync();
        await world.RunAsync();
        var first = (await world.FindAsync()).ShouldHaveSingleItem();
        await world.OpenAsync();
        await world.Store.GetIdentityAsync(default);
        using var meters = new TestMeters();
        var worker = world.NewWorker(metrics: new BackupMetrics(meters, world.Objects.Routing.Time));

        await world.RunAsync(worker: worker);
        await world.RunAsync(worker: worker);
        await world.RunAsync(Minute, worker);

        (await world.FindAsync()).ShouldBe([first]);
        meters.Sum("ambry.backup.runs", "unchanged").ShouldBe(2);
        meters.Observe();
        meters.Sum("ambry.backup.age", "").ShouldBe(60);
    }

    [Fact]
    public async Task A_changed_setting_alone_is_backed_up()
    {
        await using var world = await BackupWorld.CreateAsync();
        await world.RunAsync();

        await world.Store.Settings.PutAsync("user/ann", new byte[] { 1 }, null, default);
        await world.RunAsync();

        (await world.FindAsync()).Count.ShouldBe(2);
    }

    [Fact]
    public async Task Restarts_neither_delay_nor_repeat_a_backup()
    {
        await using var world = await BackupWorld.CreateAsync();
        List<int> counts = [];

        for (int i = 0; i < 7; i++)
        {
            await world.OpenAsync();
            await world.ChangeAsync();
            await world.RunAsync(BackupWorld.Interval / 3);
            counts.Add((await world.FindAsync()).Count);
        }

        counts.ShouldBe([1, 1, 1, 2, 2, 2, 3]);
    }

    [Theory]
    [InlineData("restored")]
    [InlineData("empty")]
    [InlineData("rolled back")]
    public async Task A_later_store_never_deletes_the_backups_of_an_earlier_one(string how)
    {
        await using var world = await BackupWorld.CreateAsync();
        await world.BackUpAsync(BackupWorld.KeptMax);
        var good = await world.FindAsync();
        switch (how)
        {
            case "restored":
                await world.RestoreAsync(good[0]);
                break;
            case "empty":
                await world.OpenAsync(new SimDisk());
                await world.RunAsync();
                (await world.FindAsync()).ShouldBe(good, "a store without buckets takes no backup");
                await world.CreateBucketAsync();
                break;
            default:
                await StoreProvenance.MarkAsync(world.Store.Settings, world.Objects.Routing.Time.GetUtcNow(), default);
                break;
        }

        await world.BackUpAsync(BackupWorld.KeptMax + 1);

        (await world.FindAsync()).Skip(BackupWorld.KeptMax).ShouldBe(good);
        (await world.Worker.TryDeleteAsync(good[1].BlobId, default)).ShouldBeTrue();
        (await world.FindAsync()).Skip(BackupWorld.KeptMax).ShouldBe([good[0], good[2]]);
        await world.ShouldHaveNoStrayChunkAsync();
    }

    [Fact]
    public async Task Full_disks_cost_no_backup_and_the_attempts_slow_down()
    {
        await using var world = await BackupWorld.CreateAsync();
        await world.BackUpAsync(BackupWorld.KeptMax);
        var good = await world.FindAsync();
        await world.ChangeAsync();
        world.Objects.Routing.Peers.FaultBefore =
            call => call.Operation == PeerOperation.Put ? PeerError.PartitionReadOnly : PeerError.None;

        await world.RunAsync();
        for (int i = 0; i < 15; i++)
        {
            await world.RunAsync(Minute);
        }

        (await world.FindAsync()).ShouldBe(good);
        var catalog = await world.Worker.ReadCatalogAsync(default);
        catalog.Attempts.ShouldBe(5, "at once, and after 1, 2, 4 and 8 minutes");
        catalog.Fault.ShouldNotBeNull().ShouldContain("no room");
        catalog.CurrentAt.ShouldBe(good[0].Label.TakenAt);
        world.Objects.Routing.Peers.FaultBefore = null;
        await world.RunAsync(16 * Minute);
        (await world.FindAsync())[1].ShouldBe(good[0]);
        (await world.Worker.ReadCatalogAsync(default)).Fault.ShouldBeNull();
    }

    /// <summary>Nothing drives the router's own clean-up, as after a crash.</summary>
    [Fact]
    public async Task The_chunks_of_an_interrupted_backup_are_deleted_once_every_replica_answers()
    {
        await using var world = await BackupWorld.CreateAsync();
        await world.RunAsync();
        int blobs = world.BackupBlobIds.Count;
        await world.ChangeAsync();
        world.Objects.Routing.Peers.FaultBefore = call =>
            call is { Operation: PeerOperation.Put, Id.Kind: BlobKind.Composite } ? PeerError.Unreachable : default;
        await world.RunAsync();
        world.Objects.Routing.Peers.FaultBefore = null;
        world.BackupBlobIds.Count.ShouldBeGreaterThan(blobs);
        (await world.FindAsync()).Count.ShouldBe(1);

        world.Objects.Nodes.Silent.Add(world.Objects.Routing.Nodes[0]);
        await world.RunAsync();
        (await world.Worker.ReadCatalogAsync(default)).Unfinished.Count.ShouldBe(1);
        world.Objects.Nodes.Silent.Clear();
        await world.RunAsync();

        (await world.FindAsync()).Count.ShouldBe(2);
        (await world.Worker.ReadCatalogAsync(default)).Unfinished.ShouldBeEmpty();
        await world.ShouldHaveNoStrayChunkAsync();
    }

    [Fact]
    public async Task A_shard_that_fails_during_a_backup_leaves_no_backup()
    {
        await using var world = await BackupWorld.CreateAsync();
        var failing = new ScriptedBackup(world.Store, () => throw new IOException("Shard 2 failed."));

        await world.RunAsync(worker: world.NewWorker(failing));

        (await world.FindAsync()).ShouldBeEmpty();
        world.Log.Warnings.ShouldHaveSingleItem().ShouldContain("Shard 2 failed.");
    }

    [Fact]
    public async Task A_complete_backup_that_the_catalog_missed_counts_toward_the_bound()
    {
        await using var world = await BackupWorld.CreateAsync();
        SimDisk? crashed = null;
        var source = new ScriptedBackup(world.Store, () =>
        {
            crashed = world.Snapshot();
            return Task.CompletedTask;
        });
        await world.RunAsync(worker: world.NewWorker(source));
        var missed = (await world.FindAsync()).ShouldHaveSingleItem();
        await world.OpenAsync(crashed);

        await world.BackUpAsync(1);
        (await world.Worker.ReadCatalogAsync(default)).Backups[0].ShouldBe(missed);
        await world.BackUpAsync(BackupWorld.KeptMax);

        (await world.FindAsync()).Count.ShouldBe(BackupWorld.KeptMax);
        await world.ShouldHaveNoStrayChunkAsync();
    }

    [Fact]
    public async Task A_damaged_newest_backup_is_replaced_although_nothing_changed()
    {
        await using var world = await BackupWorld.CreateAsync();
        await world.BackUpAsync(BackupWorld.KeptMax);
        var before = await world.FindAsync();
        var chunk = (await world.Objects.Routing.Router.GetPartsAsync(before[0].BlobId, default, default)).Parts[1].Id;
        Array.ForEach(world.Objects.Routing.Nodes, node => world.Objects.Routing.Peers.Corrupt(node, chunk));

        await world.RunAsync();

        var after = await world.FindAsync();
        after.ShouldNotContain(before[0]);
        after.Skip(1).ShouldBe(before.Skip(1));
        world.Log.Warnings.ShouldHaveSingleItem().ShouldContain("is damaged");
    }

    [Fact]
    public async Task One_process_takes_a_backup_at_a_time()
    {
        await using var world = await BackupWorld.CreateAsync();
        var source = new ScriptedBackup(world.Store, async () =>
            (await Should.ThrowAsync<IOException>(async () => await world.Worker.TakeAsync(default))).Message
                .ShouldContain("Another backup"));

        await world.RunAsync(worker: world.NewWorker(source));

        (await world.FindAsync()).Count.ShouldBe(1);
        await world.Worker.TakeAsync(default);
        (await world.FindAsync()).Count.ShouldBe(2);
    }

    [Fact]
    public async Task A_backup_that_one_replica_lacks_is_found()
    {
        await using var world = await BackupWorld.CreateAsync();
        var backup = await world.Worker.TakeAsync(default);

        world.Objects.Routing.Peers.Forget(world.Objects.Listing.ReplicasOf(backup.BlobId.Partition)[0], backup.BlobId);

        (await world.FindAsync()).ShouldBe([backup]);
    }

    [Fact]
    public async Task Scans_and_rebuilds_neither_delete_nor_report_backups_and_no_object_is_deleted_as_one()
    {
        await using var world = await BackupWorld.CreateAsync();
        await world.RunAsync();
        var blobs = world.Objects.LiveBlobs;
        world.Objects.Age();

        (await world.Objects.ScanAsync()).Examined.ShouldBe(1);
        (await world.Worker.TryDeleteAsync(blobs.Single(id => !BackupBlobs.Contains(id)), default)).ShouldBeFalse();
        (await world.Worker.TryDeleteAsync(blobs.First(id => id.Kind == BlobKind.Chunk), default)).ShouldBeFalse();
        await world.OpenAsync(new SimDisk());
        var rebuilt = await new MetadataRebuilder(
            world.Objects.Listing,
            world.Store,
            world.Objects.Routing.Router,
            world.Objects.Routing.Time,
            NullLogger<MetadataRebuilder>.Instance).RunAsync(new RebuildOptions { BlobsPerSecond = 0 }, default);

        rebuilt.Buckets.ShouldHaveSingleItem().Objects.ShouldBe(1);
        rebuilt.Unused.Values.Sum().ShouldBe(0);
        world.Objects.LiveBlobs.ShouldBe(blobs, ignoreOrder: true);
    }

    /// <summary>Runs an action after the last byte of a backup, before the backup returns.</summary>
    private sealed class ScriptedBackup(IMetadataBackup source, Func<Task> action) : IMetadataBackup
    {
        public async ValueTask<BackupSummary> BackupAsync(Stream target, string? name, CancellationToken token)
        {
            var summary = await source.BackupAsync(target, name, token);
            await action();
            return summary;
        }

        public ValueTask<ulong> DigestAsync(int shard, CancellationToken token) => source.DigestAsync(shard, token);
    }
}
